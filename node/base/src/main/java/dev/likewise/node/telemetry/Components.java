package dev.likewise.node.telemetry;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Reports several components as one. Their order is the order of equally severe issues. Thread-safe. */
public final class Components implements Monitored {
    private final List<Monitored> all = new CopyOnWriteArrayList<>();

    /** Adds components, which must be ready to report. */
    public void add(Monitored... components) {
        all.addAll(List.of(components));
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        all.forEach(component -> component.writeMetrics(out));
    }

    @Override
    public void checkHealth(HealthCheck check) {
        all.forEach(component -> component.checkHealth(check));
    }
}
