package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A human-readable trace of a schedule. Events are retained only with {@code --trace} and when a failed seed is rerun, because formatting them
 * costs more than the simulation itself. Every run computes a digest of its events, which must be the same for the same
 * seed.
 */
final class EventTrace {
    /** The column headings of the lines. */
    static final String HEADINGS = "  TIME (ms)  NODE  SHARD  EVENT";

    private static final int LINES_MAX = 20_000;
    private static final long PRIME = 0x100000001b3L;

    private record Line(long micros, int node, int shard, String text) {}

    private final boolean enabled;
    private final Timeline time;
    private final Plan.Regions regions;
    private final ArrayDeque<Line> lines = new ArrayDeque<>();
    private Consumer<String> follower = line -> {};
    private long digest = 0xcbf29ce484222325L;

    /**
     * @param tracing whether to retain the events
     */
    EventTrace(boolean tracing, Timeline time, Plan.Regions regions) {
        this.enabled = tracing;
        this.time = time;
        this.regions = regions;
    }

    /** Passes on each further event, including those that are too many to retain. */
    void follow(Consumer<String> newFollower) {
        follower = newFollower;
    }

    /** Logs an event for all shards of a node, or for all nodes with {@link InvariantViolation#ANY}. */
    void log(int node, Supplier<String> text) {
        log(node, InvariantViolation.ANY, text);
    }

    void log(int node, int shard, Supplier<String> text) {
        if (enabled) {
            lines.addLast(new Line(time.now(), node, shard, text.get()));
            follower.accept(line(lines.getLast()));
            if (lines.size() > LINES_MAX) {
                lines.removeFirst();
            }
        }
    }

    /** Adds an event and the current time to the digest. */
    void digest(long event) {
        digest = (digest ^ time.now()) * PRIME;
        digest = (digest ^ event) * PRIME;
    }

    long digest() {
        return digest;
    }

    /** The last events that concern a shard. */
    List<String> lastEvents(int shard, int most) {
        List<String> relevant = lines.stream()
                .filter(line -> line.shard() == shard
                        || line.shard() == InvariantViolation.ANY
                        || shard == InvariantViolation.ANY)
                .map(this::line)
                .toList();
        return relevant.subList(Math.max(0, relevant.size() - most), relevant.size());
    }

    private String line(Line line) {
        String where = line.node() == InvariantViolation.ANY ? "" : name(regions.idOf(line.node()));
        String shard = line.shard() == InvariantViolation.ANY ? "" : Integer.toString(line.shard());
        return String.format(Locale.ROOT, "%11.3f  %-4s  %-5s  %s", line.micros() / 1_000.0, where, shard, line.text());
    }

    // ---- compact formatting; times are relative to the start of the schedule ----

    /** Returns "eu" for the first node of a region, and "eu2" for the second. */
    static String name(ReplicaId replica) {
        return replica.region()
                + (replica.node().equals("n1") ? "" : replica.node().substring(1));
    }

    /** Formats a timestamp as milliseconds on an unskewed clock, followed by the logical counter. */
    static String time(HybridTimestamp time) {
        double millis = (time.micros() - Timeline.Clock.START_MICROS) / 1_000.0;
        return String.format(Locale.ROOT, "%.3f.%d", millis, time.counter());
    }

    /** Turns {@code BEFORE_SYNC} into "before sync". */
    static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static String register(StoredRegister stored) {
        return register(stored.register()) + (stored.tombstoneSeq() > 0 ? " #" + stored.tombstoneSeq() : "");
    }

    static String register(LwwRegister register) {
        if (register.isNever()) {
            return "nothing";
        }
        StringBuilder credits = new StringBuilder();
        register.credits()
                .forEach((replica, amount) -> credits.append(credits.isEmpty() ? "" : " ")
                        .append(name(replica))
                        .append(replica.kind() == 0 ? "" : "#" + replica.kind())
                        .append(':')
                        .append(amount));
        return (register.present() ? "liked" : "unliked") + "@"
                + time(register.stamp().time()) + "/" + name(register.stamp().replica())
                + (credits.isEmpty() ? "" : " credits {" + credits + "}")
                + (register.since().equals(register.stamp().time()) ? "" : " since " + time(register.since()))
                + (register.body().isNone() ? "" : " " + register.body());
    }

    static String stage(List<StageWrite> writes) {
        return writes.stream()
                .map(write -> write instanceof StageWrite.Put put
                        ? "puts " + put.chunk() + " of " + put.id() % 10_000
                        : "erases " + ((StageWrite.Erase) write).first() + " of " + write.id() % 10_000)
                .collect(Collectors.joining(", "));
    }

    static String vector(VersionVector vector) {
        return vector.asMap().entrySet().stream()
                .map(entry -> name(entry.getKey()) + ":" + entry.getValue().seq())
                .collect(Collectors.joining(" ", "{", "}"));
    }

    static String fault(ReplicaFault fault) {
        return words(fault.kind()) + " in data of " + name(fault.origin()) + ", sent by " + name(fault.from()) + ": "
                + fault.detail();
    }

    static String key(RegisterKey key) {
        return key.subject().localId() + "/" + key.element();
    }

    /** Names the kind of a counter, unless it is the default. */
    static String forKind(int kind) {
        return kind == 0 ? "" : " for kind " + kind;
    }

    static String delta(ReplicaId origin, long seq, DecodedDelta delta) {
        StringBuilder text = new StringBuilder("delta #" + seq + " of " + name(origin));
        delta.registers().forEach(tap -> text.append(", " + key(tap.key()) + " " + register(tap.register())));
        delta.counterEntries()
                .forEach((subject, owned) -> owned.forEach((id, entry) -> text.append(", counter entry of "
                        + subject.localId() + forKind(id.kind()) + " +" + entry.positive() + " -" + entry.negative())));
        return text.toString();
    }
}
