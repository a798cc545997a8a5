package dev.likewise.node.telemetry;

import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One evaluation of a node's health, to which each {@link Monitored} component adds its issues. Not thread-safe.
 *
 * <p>A check compares the exported {@link #metrics} with a {@link Threshold}, as its Prometheus rule does. Unlike the
 * rule, it has no pending period and computes rates over one minute, because an operator who is already watching wants
 * to see quickly whether a repair has helped.
 */
public final class HealthCheck {
    /** Within one level a missing node comes first, because it often causes the other issues. */
    public static final Comparator<HealthIssue> MOST_SEVERE_FIRST = Comparator.comparing(HealthIssue::level)
            .thenComparing(issue -> issue.alert().equals(Alert.NODE_DOWN.title()))
            .thenComparing(HealthIssue::danger)
            .reversed();

    private final Machine machine;
    private final String data;
    private final MetricSamples metrics;
    private final Instant now;
    private final List<HealthIssue> issues = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** @param data the node's data directory */
    public HealthCheck(Machine machine, Path data, MetricSamples metrics, Instant now) {
        this.machine = machine;
        this.data = Formats.path(data);
        this.metrics = metrics;
        this.now = now;
    }

    /**
     * Raises an alert about this node.
     *
     * @param detail what the alert's own texts cannot say; may be empty
     * @param steps the commands that the operator should run
     * @param values one for each placeholder in the alert's summary
     */
    public void raise(Alert alert, String detail, List<Step> steps, Object... values) {
        raise(alert.issue(List.of(node()), detail, steps, values));
    }

    public void raise(HealthIssue issue) {
        issues.add(issue);
    }

    /** Adds a problem and its remedy to the node's status. The same text is logged at most once a day. */
    public void warn(String warning) {
        warnings.add(warning);
    }

    /** Returns the issues, most severe first. */
    public List<HealthIssue> issues() {
        return issues.stream().sorted(MOST_SEVERE_FIRST).toList();
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the metrics of the whole node, which can be a few seconds old. */
    public MetricSamples metrics() {
        return metrics;
    }

    /** Returns this node's name, as {@code region/node}. */
    public String node() {
        return machine.node();
    }

    public Instant now() {
        return now;
    }

    public Machine machine() {
        return machine;
    }

    /** Returns the data directory, quoted for a shell. */
    public String data() {
        return data;
    }

    public Step diskSpaceStep() {
        return machine.shell(
                "check what is using the space:",
                Formats.asOwnUser("df -h " + data) + " && " + Formats.asOwnUser("du -h -d 1 " + data));
    }

    public Step diskErrorStep() {
        return machine.shell(
                "check whether the disk is read-only or broken:",
                Formats.asOwnUser("findmnt -T " + data) + "; sudo dmesg | tail");
    }

    public Step clockStep() {
        return machine.shell("check whether the clock is synchronized:", "date -u; timedatectl");
    }

    public Step latencyStep() {
        return machine.likewise("check the write latency:", "status");
    }

    /** Returns steps that show the modification time and permissions of key files, but never their content. */
    public List<Step> keyFileSteps(Stream<Path> files) {
        return files.map(file -> machine.shell(
                        "check when the file was changed:", Formats.asOwnUser("ls -lL " + Formats.path(file))))
                .toList();
    }
}
