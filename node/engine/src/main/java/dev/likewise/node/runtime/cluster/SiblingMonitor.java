package dev.likewise.node.runtime.cluster;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricSamples;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region.SiblingStatus;
import java.util.List;

/** The metrics and health of a node's siblings. One without a link is not an issue here, but of the whole cluster. */
public final class SiblingMonitor implements Monitored {
    private final NodeView view;

    /** Whether this node had no sibling to wait for, and none has caught up since. */
    private boolean isAlone;

    private long aloneUntilTicks = Long.MIN_VALUE;

    public SiblingMonitor(NodeView view) {
        this.view = view;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge("likewise_region_nodes", "Active members of this node's region and cell, including this node.")
                .is(1 + view.members().siblingsInCell(view.self()));
        out.gauge("likewise_siblings_in_sync", "Siblings that keep up with this node's writes.")
                .is(view.region().siblings().stream()
                        .filter(SiblingStatus::inSync)
                        .count());
        out.gauge(
                        "likewise_acks_region",
                        "1 if acks is region, so that responses wait for siblings but do not require them, else 0.")
                .is(view.region().acks() == Durability.REGION ? 1 : 0);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        List<Step> peers = List.of(check.machine().likewise("check how far the siblings lag:", "cluster peers"));
        List<SiblingStatus> siblings = view.region().siblings();
        for (SiblingStatus sibling : siblings) {
            if (!sibling.inSync()) {
                String advice = "New likes have fewer copies than intended. Check the disk and CPU of "
                        + sibling.replica() + ".";
                check.raise(Notice.SIBLING_BEHIND.issue(check.node(), advice, peers));
            }
        }
        boolean waits =
                view.region().acks() == Durability.REGION && view.members().siblingsInCell(view.self()) > 0;
        double singleDiskShare =
                singleDiskShare(check.metrics(), waits, siblings.stream().anyMatch(SiblingStatus::inSync));
        if (waits && view.notReady().isEmpty() && singleDiskShare > Threshold.SINGLE_DISK_SHARE.value()) {
            check.raise(Alert.DURABILITY_DEGRADED, "", peers, check.node(), Formats.percent(singleDiskShare));
        }
        if (view.notReady().isEmpty()
                && check.metrics().all("likewise_writes_unconfirmed_total").stream()
                        .anyMatch(writes -> check.metrics().rate(writes) > 0)) {
            check.raise(Notice.WRITES_UNCONFIRMED.issue(
                    check.node(),
                    List.of(check.machine().likewise("check the round trips and the lag:", "cluster peers"))));
        }
        double failed = check.metrics().share("likewise_forwards_total", "outcome", "timeout", "full");
        if (failed > Threshold.FAILED_FORWARD_SHARE.value()) {
            String advice = Formats.percent(failed)
                    + " of them get no response, so users wait until another node handles them. Find that sibling, and repair or stop it.";
            check.raise(Notice.FORWARDS_FAILING.issue(check.node(), advice, peers));
        }
    }

    /** Ignores the counters while they include taps from before the first sibling caught up, since it has them now. */
    private double singleDiskShare(MetricSamples samples, boolean waits, boolean anyInSync) {
        if (!waits || isAlone) {
            aloneUntilTicks = samples.latestTicks();
            isAlone = !anyInSync;
        }
        if (!anyInSync) {
            return 1;
        }
        return samples.oldestTicks() > aloneUntilTicks
                ? samples.share("likewise_taps_durable_total", "durability", "node")
                : 0;
    }
}
