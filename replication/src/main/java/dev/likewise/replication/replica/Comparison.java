package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.DigestScan.BucketRows;
import dev.likewise.replication.replica.DigestScan.ColumnCheck;
import dev.likewise.replication.replica.Outcome.Fault;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.wire.ChunkReader;
import dev.likewise.replication.wire.ChunkReader.DecodedChunk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One comparison with one peer, at a moment when both have the same applied vector. First both send the hashes of all
 * buckets. If some differ, both send the registers of a few of these buckets, and each merges what it lacks.
 *
 * <p>Both sides go through the same buckets in the same order. Chunks alternate: each one answers the chunk before it
 * and asks for the next, until both sides have sent their last. The smaller replica id begins. So at most one chunk is
 * in flight. If it is lost, both sides give up and compare again later.
 */
final class Comparison implements AutoCloseable {
    /** The most buckets that one comparison exchanges. The next comparison takes the rest. */
    private static final int EXCHANGED_MAX = 4;

    final ReplicaId partner;
    private final boolean leads;
    private final SnapshotSettings settings;
    private final Rules rules;
    private final Counting counting;
    private final ShardMoment moment;
    private final VersionVector applied;
    private final DigestScan scan;
    private final Optional<ColumnCheck> check;
    private final Findings found = new Findings();
    private final long startedAt;
    private long scannedAt;
    private long movedAt;

    /** The own hashes; {@code null} while the scan runs. */
    private List<ByteString> mine;

    /** The peer's hashes; {@code null} until they come. */
    private List<ByteString> theirs;

    private boolean compared;

    /** Buckets that differ and are to be exchanged; the first one is under way. */
    private final Deque<Integer> differing = new ArrayDeque<>();

    private BucketRows rows;

    /** Whether this side must send the next chunk. */
    private boolean owes;

    private boolean theirLast;

    /** @param checksColumns whether the peer's own columns are in doubt and must be checked too */
    Comparison(
            ReplicaId self,
            ReplicaId partner,
            SnapshotSettings settings,
            Rules rules,
            Counting counting,
            ShardMoment moment,
            boolean checksColumns,
            long ticks) {
        this.partner = partner;
        this.leads = self.compareTo(partner) < 0;
        this.settings = settings;
        this.rules = rules;
        this.counting = counting;
        this.moment = moment;
        this.applied = moment.state().applied();
        this.check = checksColumns ? Optional.of(new ColumnCheck(moment, partner)) : Optional.empty();
        this.scan = new DigestScan(moment, rules, check);
        this.startedAt = ticks;
        this.movedAt = ticks;
    }

    /** The applied vector of the moment that is compared. */
    VersionVector applied() {
        return applied;
    }

    /** Takes the peer's hashes; an empty list if the peer only asks. */
    void heard(StepState step, List<ByteString> hashes) {
        movedAt = step.now.ticks();
        if (theirs == null && hashes.size() == DigestScan.BUCKETS) {
            theirs = hashes;
            compare();
        }
    }

    /** Whether the peer's hashes are there. */
    boolean isAnswered() {
        return theirs != null;
    }

    /** Whether {@link #work} has something to do. If not, the comparison waits for the peer. */
    boolean hasWork() {
        return mine == null || owes || checksColumns();
    }

    private boolean checksColumns() {
        return mine != null && check.isPresent() && !check.get().isOver();
    }

    /** Does one piece of work. */
    void work(StepState step, int pieceRows) {
        if (mine == null) {
            scan(step, pieceRows);
        } else if (owes) {
            rows.step(pieceRows).ifPresent(chunk -> send(step, chunk));
        } else if (checksColumns()) {
            check.get().step(pieceRows);
        }
    }

    private void scan(StepState step, int pieceRows) {
        if (scan.step(pieceRows)) {
            mine = scan.hashes();
            scannedAt = step.now.ticks();
            movedAt = scannedAt;
            step.send(partner, new Message.Digest(applied, mine));
            compare();
        }
    }

    private void compare() {
        if (mine == null || theirs == null || compared) {
            return;
        }
        compared = true;
        for (int bucket = 0; bucket < DigestScan.BUCKETS; bucket++) {
            if (!mine.get(bucket).equals(theirs.get(bucket))) {
                found.buckets++;
                if (differing.size() < EXCHANGED_MAX) {
                    differing.add(bucket);
                }
            }
        }
        found.left = found.buckets - differing.size();
        beginBucket();
    }

    private void beginBucket() {
        if (!differing.isEmpty()) {
            rows = new BucketRows(moment, differing.peekFirst());
            owes = leads;
            theirLast = false;
        }
    }

    private void send(StepState step, byte[] chunk) {
        int bucket = differing.peekFirst();
        owes = false;
        step.send(partner, new Message.DigestRows(bucket, !theirLast, rows.isEnded(), chunk));
        endBucketIfDone();
    }

    /**
     * Takes registers of the bucket that is under way, and ignores those of other buckets.
     *
     * @return false if they are unreadable
     */
    boolean rows(StepState step, Message.DigestRows message) {
        if (differing.isEmpty() || differing.peekFirst() != message.bucket()) {
            return true;
        }
        movedAt = step.now.ticks();
        try {
            DecodedChunk chunk = ChunkReader.read(message.content());
            chunk.checkWriters(applied);
            merge(step, chunk.registers());
        } catch (IllegalArgumentException unreadable) {
            String detail = "bucket " + message.bucket() + ": " + unreadable.getMessage();
            step.fault(Fault.Kind.SNAPSHOT_UNREADABLE, partner, partner, detail);
            return false;
        }
        theirLast |= message.last();
        owes = true;
        endBucketIfDone();
        return true;
    }

    /**
     * Merges missing registers by the same rule as those of a snapshot. This keeps any difference between the own
     * column and the own credits. So a column that still counted a lost register now counts it twice, until an audit
     * repairs it.
     */
    private void merge(StepState step, List<DecodedChunk.Row> registers) {
        step.load(registers.stream().map(DecodedChunk.Row::key).toList());
        for (DecodedChunk.Row row : registers) {
            Register held = step.register(row.key()).register();
            if (rules.isMissed(row.register(), held) && counting.merge(step, row.key(), row.register(), applied)) {
                found.repaired.add(row.key());
            } else if (row.register().stamp().equals(held.stamp())
                    && !row.register().equals(held)) {
                found.irreparable.add(row.key());
            }
        }
    }

    private void endBucketIfDone() {
        if (rows.isEnded() && theirLast) {
            differing.removeFirst();
            owes = false;
            beginBucket();
        }
    }

    /** Whether everything is compared and exchanged. */
    boolean isOver() {
        return compared && differing.isEmpty() && !checksColumns();
    }

    /** Whether the peer's columns equal its credits, as far as they were checked. */
    boolean areColumnsRight() {
        return check.map(ColumnCheck::isRight).orElse(true);
    }

    /** Whether the peer is silent for too long. It may take twice as long for its scan as this side. */
    boolean isGivenUp(long ticks) {
        boolean waits = mine != null && !owes && !checksColumns();
        return waits && ticks - movedAt >= settings.giveUpMillis() + 2 * (scannedAt - startedAt);
    }

    /** All differences in one fault. The caller reports it once, at the end. */
    Optional<Fault> fault() {
        return found.buckets == 0
                ? Optional.empty()
                : Optional.of(new Fault(Fault.Kind.DIGEST_DIFFERS, partner, partner, found.describe(isOver())));
    }

    @Override
    public void close() {
        moment.close();
    }

    /** Counts the differences and describes them in one sentence for the log. */
    private static final class Findings {
        private int buckets;

        /** Differing buckets that this comparison does not exchange. */
        private int left;

        /** Registers that were missing or older here, and are replaced now. */
        private final Keys repaired = new Keys();

        /** Registers that differ under the same stamp, so that no rule can say which is right. */
        private final Keys irreparable = new Keys();

        private String describe(boolean finished) {
            StringBuilder text = new StringBuilder()
                    .append(buckets)
                    .append(" of ")
                    .append(DigestScan.BUCKETS)
                    .append(" buckets of registers differ though the same records are applied");
            text.append(
                    repaired.count == 0
                            ? "; nothing was missing or older here"
                            : repaired.describe("missing or older here, taken over"));
            if (irreparable.count > 0) {
                text.append(irreparable.describe("differ under the same stamp, which nothing can repair"));
            }
            if (!finished) {
                text.append("; broken off before the end");
            } else if (left > 0) {
                text.append("; ").append(left).append(" buckets are left for the next time");
            }
            return text.toString();
        }
    }

    /**
     * Counts keys and names a few posts. User ids are private, so it names no members and no subjects of other
     * relations.
     */
    private static final class Keys {
        private static final int NAMED_MAX = 10;

        private final Set<String> posts = new LinkedHashSet<>();
        private boolean more;
        private long count;

        private void add(RegisterKey key) {
            count++;
            if (key.subject().relation() != Relation.LIKE) {
                return;
            }
            if (posts.size() < NAMED_MAX) {
                posts.add(key.subject().id());
            } else {
                more |= !posts.contains(key.subject().id());
            }
        }

        private String describe(String what) {
            String names = posts.isEmpty() ? "" : ", of " + String.join(", ", posts) + (more ? ", …" : "");
            return "; " + count + " " + what + names;
        }
    }
}
