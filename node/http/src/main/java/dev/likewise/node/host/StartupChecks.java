package dev.likewise.node.host;

import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Notice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The checks that a process must pass once after its start before it reports that it is ready. A rolling update with a
 * wrong setting thus stops at the first process, whereas a later outage of a dependency, which affects all processes
 * alike, takes none out of service. Thread-safe, and never blocks.
 */
public final class StartupChecks implements Monitored {
    private final List<Supplier<Optional<String>>> pending = new CopyOnWriteArrayList<>();
    private volatile boolean areComplete;

    /**
     * Adds a check, no later than in {@link Feature#start}.
     *
     * @param check returns what is wrong and its remedy, or empty once it passes; must not block
     */
    public void require(Supplier<Optional<String>> check) {
        pending.add(check);
    }

    /** Declares that all checks have been added. */
    void complete() {
        areComplete = true;
    }

    /** Returns the reason of the first check that has never passed, or empty if all have. */
    public Optional<String> notReady() {
        if (!areComplete) {
            return Optional.of("the features are starting");
        }
        for (Supplier<Optional<String>> check : List.copyOf(pending)) {
            Optional<String> reason = check.get();
            if (reason.isPresent()) {
                return reason;
            }
            pending.remove(check);
        }
        return Optional.empty();
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.gauge(
                        "likewise_startup_pending",
                        "1 until this process has shown that it can serve likes with its settings, then 0.")
                .is(notReady().isPresent() ? 1 : 0);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        notReady().ifPresent(reason -> {
            check.raise(Notice.STARTUP_CHECK_FAILS.issue(check.node(), reason + ".", List.of()));
            check.warn(reason);
        });
    }
}
