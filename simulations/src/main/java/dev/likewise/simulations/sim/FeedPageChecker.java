package dev.likewise.simulations.sim;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.ChangeBatch;
import dev.likewise.replication.feed.ClusterReader.GoneException;
import dev.likewise.replication.feed.ClusterReader.RegisterChange;
import dev.likewise.replication.feed.ClusterReader.WritePosition;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Follows the change feed in schedules without disasters, and compares each page with the {@link History}. A page must
 * hold exactly the writes between its two cursors, in the order of each log. A consumer that resumes from any cursor at
 * any node therefore gets each write once. {@link FeedMirror} checks what the writes converge to.
 */
final class FeedPageChecker {
    private static final int PAUSE_MAX_MICROS = 400_000;
    private static final int LIMIT_MAX = 12;
    private static final int HOP_PERCENT = 20;
    private static final int ALL = 1_000;

    private final World world;
    private SimNode node;
    private ClusterPosition at = ClusterPosition.START;

    /**
     * @param node the node that serves the first request
     */
    FeedPageChecker(World world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    /** Reads a page from time to time. */
    void start(SeededRandom random) {
        world.time.after(random.between(1, PAUSE_MAX_MICROS), () -> {
            if (random.chance(HOP_PERCENT)) {
                node = random.pick(world.nodes);
            }
            FeedMirror.readerAt(world, node).ifPresent(reader -> read(reader, random.between(1, LIMIT_MAX)));
            start(random);
        });
    }

    /** Reads one page, and returns whether more is available. */
    private boolean read(ClusterReader reader, int limit) {
        ChangeBatch page;
        ClusterPosition next;
        try {
            page = world.mutation.changes(reader, at, limit);
            next = reader.checkpoint(page.next());
        } catch (GoneException gone) {
            require(
                    lacksUnreadDeltas(),
                    "a cursor is rejected only if the node cannot continue from it",
                    gone.getMessage());
            // An export would end with this cursor.
            at = reader.end();
            return false;
        }
        int checked = 0;
        for (int shard = 0; shard < world.shards(); shard++) {
            for (History.Log log : world.invariants.history.logs(shard)) {
                checked += check(page, shard, log);
            }
        }
        require(checked == page.writes().size(), "the feed delivers only writes that happened", page.writes());
        // A real consumer keeps only the bytes.
        at = reader.decode(ByteBuffer.wrap(reader.encode(next)));
        return page.more();
    }

    /** Checks the part of a page that comes from one log. Returns its number of writes. */
    private int check(ChangeBatch page, int shard, History.Log log) {
        ReplicaId origin = log.origin();
        long from = at.positionIn(origin, shard).seq();
        long to = page.next().positionIn(origin, shard).seq();
        String range = origin + " in shard " + shard + ", from #" + from + " to #" + to;
        require(from <= to, "a cursor never moves back", range);
        require(
                from == to || to <= world.invariants.durable(node, shard).seq(origin),
                "the feed delivers only durable deltas",
                range);
        List<RegisterChange> delivered = page.writes().stream()
                .filter(write -> write.position().shard() == shard
                        && write.register().stamp().replica().equals(origin))
                .toList();
        List<RegisterChange> expected = new ArrayList<>();
        for (long seq = from + 1; seq <= to; seq++) {
            List<DecodedDelta.Register> taps = log.entry(seq).decoded().registers();
            for (int row = 0; row < taps.size(); row++) {
                RegisterChange write = new RegisterChange(
                        new WritePosition(shard, seq, row),
                        taps.get(row).key(),
                        taps.get(row).register());
                if (!mayBeOmitted(write) || delivered.contains(write)) {
                    expected.add(write);
                }
            }
        }
        if (!delivered.equals(expected)) {
            throw new InvariantViolation(
                    "a page has each write between its cursors once, in the order of its log",
                    node,
                    shard,
                    range + ": " + delivered + ", expected " + expected);
        }
        return delivered.size();
    }

    /** The feed may omit a present register that has since lost to a tombstone. */
    private boolean mayBeOmitted(RegisterChange write) {
        return write.register().present() && !node.register(write.key()).present();
    }

    /** Whether the node has trimmed the next delta of some log, or has received a snapshot in its place. */
    private boolean lacksUnreadDeltas() {
        for (int shard = 0; shard < world.shards(); shard++) {
            ShardReader store = node.store().shard(shard);
            for (ReplicaId origin : store.state().applied().asMap().keySet()) {
                long next = at.positionIn(origin, shard).seq() + 1;
                long first = store.logExtent(origin).firstSeq();
                if (next <= store.state().applied().seq(origin) && (first == 0 || first > next)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Reads to the end at a node of the converged cluster. The cursor must then be at the end of every log. */
    void finish() {
        ClusterReader reader = FeedMirror.readerAt(world, node).orElseThrow();
        boolean more = true;
        while (more) {
            more = read(reader, ALL);
        }
        for (int shard = 0; shard < world.shards(); shard++) {
            for (History.Log log : world.invariants.history.logs(shard)) {
                long seq = at.positionIn(log.origin(), shard).seq();
                require(seq == log.length(), "the feed reaches the end of every log", log.origin() + " at #" + seq);
            }
        }
    }

    private void require(boolean holds, String invariant, Object detail) {
        if (!holds) {
            throw new InvariantViolation(invariant, node, InvariantViolation.ANY, detail.toString());
        }
    }
}
