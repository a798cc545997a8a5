package dev.likewise.node.runtime.cluster;

import dev.likewise.crdt.MemberTable;
import dev.likewise.node.runtime.engine.Lifecycle;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.replication.link.MembershipStatus;
import java.nio.file.Path;

/** Creates the issues of a node that is not accepting writes, without starting it. */
public final class TestIssues {
    private TestIssues() {}

    /** @param cause the name of a {@link Fault}, or {@code JOINING} */
    public static HealthIssue notWritable(HealthCheck check, String cause) {
        Lifecycle lifecycle = new Lifecycle();
        if (cause.equals("JOINING")) {
            lifecycle.require(Phase.JOINING, "any message");
        } else {
            lifecycle.raise(Fault.valueOf(cause), "any message");
        }
        lifecycle.complete(Phase.STARTING);
        return MembershipMonitor.notWritable(check, lifecycle.status(), "any message");
    }

    public static HealthIssue obstacle(Machine machine, Path data, MemberTable members, MembershipStatus membership) {
        return new MembershipChecks(machine, data, members, membership, 0)
                .obstacle("000012.sst")
                .orElseThrow();
    }
}
