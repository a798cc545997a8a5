package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.DigestScan.BucketRows;
import dev.likewise.replication.replica.DigestScan.CounterEntryCheck;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.wire.ChunkReader;
import dev.likewise.replication.wire.ChunkReader.DecodedChunk;
import dev.likewise.replication.wire.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One anti-entropy session with a peer that has the same applied vector, and should therefore have the same registers.
 * Both sides first send a hash of each bucket of registers. If some hashes differ, both send the registers of a few of
 * those buckets, and each side merges what it lacks.
 *
 * <p>Both sides process the same buckets in the same order, starting with the smaller replica id. They alternate, so
 * that each chunk acknowledges the previous one and requests the next, until both sides have sent their last. At most
 * one chunk is therefore in flight. If it is lost, both sides time out and compare again later.
 *
 * <p>Source: Demers et al., "Epidemic algorithms for replicated database maintenance", PODC 1987.
 */
final class AntiEntropy implements AutoCloseable {
    /** The maximum number of buckets that one session exchanges. The next session handles the rest. */
    private static final int EXCHANGED_MAX = 4;

    final ReplicaId partner;
    private final boolean leads;
    private final SnapshotSettings settings;
    private final Rules rules;
    private final Counting counting;
    private final ShardReadSnapshot readSnapshot;
    private final VersionVector applied;
    private final DigestScan scan;
    private final Optional<CounterEntryCheck> check;
    private final Findings findings = new Findings();
    private final long startedAt;
    private long scannedAt;
    private long lastProgressAt;

    /** The local hashes; {@code null} while the scan runs. */
    private List<ByteString> localHashes;

    /** The peer's hashes; {@code null} until they arrive. */
    private List<ByteString> peerHashes;

    private boolean compared;

    /** The differing buckets that remain to be exchanged. The first one is in progress. */
    private final Deque<Integer> differing = new ArrayDeque<>();

    private BucketRows rows;

    /** Whether this side must send the next chunk. */
    private boolean mustSend;

    private boolean peerFinished;

    /**
     * @param checksEntries whether the peer's own counter entries are suspect and must be verified too
     */
    AntiEntropy(
            ReplicaId self,
            ReplicaId partner,
            SnapshotSettings settings,
            Rules rules,
            Counting counting,
            ShardReadSnapshot readSnapshot,
            boolean checksEntries,
            long ticks) {
        this.partner = partner;
        this.leads = self.compareTo(partner) < 0;
        this.settings = settings;
        this.rules = rules;
        this.counting = counting;
        this.readSnapshot = readSnapshot;
        this.applied = readSnapshot.state().applied();
        this.check = checksEntries ? Optional.of(new CounterEntryCheck(readSnapshot, partner)) : Optional.empty();
        this.scan = new DigestScan(readSnapshot, rules, check);
        this.startedAt = ticks;
        this.lastProgressAt = ticks;
    }

    /** Returns the applied vector of the read snapshot that is being compared. */
    VersionVector applied() {
        return applied;
    }

    /** Handles the peer's hashes. The list is empty if the peer is only requesting a session. */
    void receiveHashes(StepState step, List<ByteString> hashes) {
        lastProgressAt = step.now.ticks();
        if (peerHashes == null && hashes.size() == DigestScan.BUCKETS) {
            peerHashes = hashes;
            compare();
        }
    }

    /** Whether the peer's hashes have arrived. */
    boolean hasPeerHashes() {
        return peerHashes != null;
    }

    /** Whether {@link #work} has something to do. If not, the session is waiting for the peer. */
    boolean hasWork() {
        return localHashes == null || mustSend || checksEntries();
    }

    private boolean checksEntries() {
        return localHashes != null && check.isPresent() && !check.get().isComplete();
    }

    /** Performs one increment of work. */
    void work(StepState step, int pieceRows) {
        if (localHashes == null) {
            scan(step, pieceRows);
        } else if (mustSend) {
            rows.step(pieceRows).ifPresent(chunk -> send(step, chunk));
        } else if (checksEntries()) {
            check.get().step(pieceRows);
        }
    }

    private void scan(StepState step, int pieceRows) {
        if (scan.step(pieceRows)) {
            localHashes = scan.hashes();
            scannedAt = step.now.ticks();
            lastProgressAt = scannedAt;
            step.send(partner, new Message.Digest(applied, localHashes));
            compare();
        }
    }

    private void compare() {
        if (localHashes == null || peerHashes == null || compared) {
            return;
        }
        compared = true;
        for (int bucket = 0; bucket < DigestScan.BUCKETS; bucket++) {
            if (!localHashes.get(bucket).equals(peerHashes.get(bucket))) {
                findings.buckets++;
                if (differing.size() < EXCHANGED_MAX) {
                    differing.add(bucket);
                }
            }
        }
        findings.left = findings.buckets - differing.size();
        beginBucket();
    }

    private void beginBucket() {
        if (!differing.isEmpty()) {
            rows = new BucketRows(readSnapshot, differing.peekFirst());
            mustSend = leads;
            peerFinished = false;
        }
    }

    private void send(StepState step, byte[] chunk) {
        int bucket = differing.peekFirst();
        mustSend = false;
        step.send(partner, new Message.DigestRows(bucket, !peerFinished, rows.isEnded(), chunk));
        endBucketIfDone();
    }

    /**
     * Merges registers of the bucket in progress, and ignores those of other buckets.
     *
     * @return false if they cannot be decoded
     */
    boolean rows(StepState step, Message.DigestRows message) {
        if (differing.isEmpty() || differing.peekFirst() != message.bucket()) {
            return true;
        }
        lastProgressAt = step.now.ticks();
        try {
            DecodedChunk chunk = ChunkReader.read(message.content());
            chunk.checkWriters(applied);
            merge(step, chunk.registers());
        } catch (IllegalArgumentException unreadable) {
            String detail = "bucket " + message.bucket() + ": " + unreadable.getMessage();
            step.fault(ReplicaFault.ReplicaFaultKind.SNAPSHOT_UNREADABLE, partner, partner, detail);
            return false;
        }
        peerFinished |= message.last();
        mustSend = true;
        endBucketIfDone();
        return true;
    }

    /**
     * Merges missing registers by the same rule as those of a snapshot, which preserves any difference between the
     * local counter entry and the local credits. An entry that still counted a lost register therefore counts it twice
     * until an audit repairs it.
     */
    private void merge(StepState step, List<DecodedChunk.Row> registers) {
        step.load(registers.stream().map(DecodedChunk.Row::key).toList());
        for (DecodedChunk.Row row : registers) {
            LwwRegister local = step.register(row.key()).register();
            if (rules.isMissed(row.register(), local) && counting.merge(step, row.key(), row.register(), applied)) {
                findings.repaired.add(row.key());
            }
        }
    }

    private void endBucketIfDone() {
        if (rows.isEnded() && peerFinished) {
            differing.removeFirst();
            mustSend = false;
            beginBucket();
        }
    }

    /** Whether everything has been compared and exchanged. */
    boolean isComplete() {
        return compared && differing.isEmpty() && !checksEntries();
    }

    /** Whether the peer's counter entries equal its credits, as far as they have been checked. */
    boolean areEntriesConsistent() {
        return check.map(CounterEntryCheck::isConsistent).orElse(true);
    }

    /** Whether the peer has timed out. Its scan is allowed to take twice as long as the local one. */
    boolean isTimedOut(long ticks) {
        boolean waits = localHashes != null && !mustSend && !checksEntries();
        return waits && ticks - lastProgressAt >= settings.timeoutMillis() + 2 * (scannedAt - startedAt);
    }

    /** Summarizes all differences in one fault, which the caller reports at the end of the session. */
    Optional<ReplicaFault> fault() {
        return findings.buckets == 0
                ? Optional.empty()
                : Optional.of(new ReplicaFault(
                        ReplicaFault.ReplicaFaultKind.DIGEST_DIFFERS,
                        partner,
                        partner,
                        findings.describe(isComplete())));
    }

    @Override
    public void close() {
        readSnapshot.close();
    }

    /** Counts the differences and describes them in one sentence for the log. */
    private static final class Findings {
        private int buckets;

        /** The number of differing buckets that this session does not exchange. */
        private int left;

        /** Registers that were missing or older here and have been replaced. */
        private final Keys repaired = new Keys();

        private String describe(boolean finished) {
            StringBuilder text = new StringBuilder()
                    .append(buckets)
                    .append(" of ")
                    .append(DigestScan.BUCKETS)
                    .append(" buckets of registers differ although the same deltas are applied");
            text.append(
                    repaired.count == 0
                            ? "; nothing was missing or older here"
                            : repaired.describe("missing or older here, repaired from the peer"));
            if (!finished) {
                text.append("; aborted before completion");
            } else if (left > 0) {
                text.append("; ").append(left).append(" buckets are left for the next session");
            }
            return text.toString();
        }
    }

    /** Counts keys and lists a few posts. User ids are private, so it lists no elements and no other subjects. */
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
