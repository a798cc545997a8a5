package dev.likewise.node.service;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.replication.store.TapOutcome;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts taps by transport, action and outcome, for {@code likewise_taps_total}. Thread-safe. */
public final class TapCounters {
    /** The transport over which a tap arrived. */
    public enum Via {
        /** An HTTP request. */
        HTTP,
        /** A WebSocket message. */
        SOCKET,
        /** A line of a batch. */
        BATCH,
        /** A member in a Redis command. */
        REDIS
    }

    /** The outcome of a tap. */
    public enum TapStatus {
        /** The tap changed the like. */
        CHANGED,
        /** The like was already in the requested state. */
        UNCHANGED,
        /** The response was replayed from an earlier tap with the same idempotency key. */
        REPLAYED,
        /** The tap arrived after a newer one. */
        SUPERSEDED,
        /** The tap was rejected, or its durability is unknown. */
        REJECTED,
        /** The tap was rejected because of load or a rate limit. */
        SHED;

        public static TapStatus of(TapOutcome.Effect effect) {
            return switch (effect) {
                case CHANGED, REACTED -> CHANGED;
                case UNCHANGED -> UNCHANGED;
                case SUPERSEDED -> SUPERSEDED;
                case NOT_LIKED -> REJECTED;
            };
        }

        public static TapStatus of(ServiceException rejection) {
            return rejection.shed() == null ? REJECTED : SHED;
        }
    }

    private static final int OUTCOMES = TapStatus.values().length;

    private final LongAdder[] counts = Stream.generate(LongAdder::new)
            .limit(2L * OUTCOMES * Via.values().length)
            .toArray(LongAdder[]::new);

    @SuppressWarnings("EnumOrdinal") // the ordinals are never persisted
    private LongAdder counter(Via via, boolean like, TapStatus outcome) {
        return counts[(via.ordinal() * OUTCOMES + outcome.ordinal()) * 2 + (like ? 1 : 0)];
    }

    /** @param like {@code false} for an unlike */
    public void count(Via via, boolean like, TapStatus outcome) {
        counter(via, like, outcome).increment();
    }

    /** @param like {@code false} for unlikes */
    public long get(Via via, boolean like, TapStatus outcome) {
        return counter(via, like, outcome).sum();
    }

    void writeMetrics(MetricWriter out) {
        MetricWriter.Metric taps = out.counter("likewise_taps_total", "Likes and unlikes, by transport and outcome.");
        for (Via via : Via.values()) {
            for (TapStatus outcome : TapStatus.values()) {
                taps.is(get(via, true, outcome), labels(via, "like", outcome));
                taps.is(get(via, false, outcome), labels(via, "unlike", outcome));
            }
        }
    }

    private static String[] labels(Via via, String action, TapStatus outcome) {
        return new String[] {"via", MetricWriter.label(via), "action", action, "outcome", MetricWriter.label(outcome)};
    }
}
