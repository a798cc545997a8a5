package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The events of a schedule, for a person. Only the second run of a failed seed keeps them, because text costs more than
 * the simulation itself. Every run keeps a digest of its events: the same seed must give the same digest.
 */
final class Story {
    private static final int LINES_MAX = 20_000;
    private static final long PRIME = 0x100000001b3L;

    private record Line(long micros, int node, int shard, String text) {}

    private final boolean told;
    private final Timeline time;
    private final Plan.Regions regions;
    private final ArrayDeque<Line> lines = new ArrayDeque<>();
    private long digest = 0xcbf29ce484222325L;

    /** @param told whether to keep the events */
    Story(boolean told, Timeline time, Plan.Regions regions) {
        this.told = told;
        this.time = time;
        this.regions = regions;
    }

    /** An event of all shards of a node, or of all nodes with {@link LawBroken#ANY}. */
    void tell(int node, Supplier<String> text) {
        tell(node, LawBroken.ANY, text);
    }

    void tell(int node, int shard, Supplier<String> text) {
        if (told) {
            lines.addLast(new Line(time.now(), node, shard, text.get()));
            if (lines.size() > LINES_MAX) {
                lines.removeFirst();
            }
        }
    }

    /** Adds an event of this moment to the digest. */
    void digest(long event) {
        digest = (digest ^ time.now()) * PRIME;
        digest = (digest ^ event) * PRIME;
    }

    long digest() {
        return digest;
    }

    /** The last events that concern a shard. */
    List<String> about(int shard, int most) {
        List<String> relevant = lines.stream()
                .filter(line -> line.shard() == shard || line.shard() == LawBroken.ANY || shard == LawBroken.ANY)
                .map(this::line)
                .toList();
        return relevant.subList(Math.max(0, relevant.size() - most), relevant.size());
    }

    private String line(Line line) {
        String where = line.node() == LawBroken.ANY ? "--" : name(regions.idOf(line.node()));
        String shard = line.shard() == LawBroken.ANY ? "  " : "/" + line.shard();
        return String.format(Locale.ROOT, "%11.3f ms %3s%s  %s", line.micros() / 1_000.0, where, shard, line.text());
    }

    // ---- values as short text; times count from the start of the schedule ----

    /** "eu" for the first node of a region, "eu2" for the second. */
    static String name(ReplicaId replica) {
        return replica.region()
                + (replica.node().equals("n1") ? "" : replica.node().substring(1));
    }

    /** Milliseconds by a clock without skew, and the counter. */
    static String time(HybridTimestamp time) {
        double millis = (time.micros() - Timeline.Clock.START_MICROS) / 1_000.0;
        return String.format(Locale.ROOT, "%.3f.%d", millis, time.counter());
    }

    static String register(StoredRegister stored) {
        return register(stored.register()) + (stored.tombstoneSeq() > 0 ? " #" + stored.tombstoneSeq() : "");
    }

    static String register(Register register) {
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
                + time(register.stamp().time()) + name(register.stamp().replica()) + "{" + credits + "}"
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

    static String key(RegisterKey key) {
        return key.subject().id() + "/" + key.member();
    }

    static String record(long seq, DecodedRecord record) {
        StringBuilder text = new StringBuilder("#").append(seq);
        record.taps().forEach(tap -> text.append(", " + key(tap.key()) + " " + register(tap.register())));
        record.columns()
                .forEach((subject, owned) -> owned.forEach((id, column) ->
                        text.append(", column of " + subject.id() + (id.kind() == 0 ? "" : " for kind " + id.kind())
                                + " +" + column.positive() + " -" + column.negative())));
        return text.toString();
    }
}
