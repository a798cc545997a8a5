package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.DigestFrame.Phase;
import dev.likewise.replication.replica.DigestScan.BucketRows;
import dev.likewise.replication.replica.DigestScan.CounterEntryCheck;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.ShardReader;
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
 * One anti-entropy session, which compares the registers of two replicas while both keep accepting writes.
 *
 * <p>The replicas first agree on a cut through the delta logs (ADR 0044). The initiator opens a read snapshot and sends
 * its applied vector. The responder waits until it has applied as much, opens its own read snapshot, and returns that
 * vector as the cut, to which the initiator rolls its snapshot forward. Both sides then send a hash of each bucket of
 * registers. If some hashes differ, both send the registers of a few of those buckets, and each merges what it lacks.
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

    final long id;
    final ReplicaId partner;
    private final boolean leads;
    private final SnapshotSettings settings;
    private final Rules rules;
    private final Counting counting;
    private final ShardReader store;
    private final boolean suspectsEntries;
    private final Findings findings = new Findings();
    private final long startedAt;
    private long scanMillis;
    private long lastProgressAt;
    private boolean initiated;

    /** The applied vector of the peer's read snapshot; {@code null} until the responder has accepted. */
    private VersionVector peerApplied;

    /** The local data; {@code null} while the responder catches up. */
    private ShardAtCut shard;

    /** {@code null} until the cut is known. */
    private DigestScan scan;

    private Optional<CounterEntryCheck> check = Optional.empty();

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
     * Creates a session, which the caller starts with {@link #initiate} or {@link #respondTo}.
     *
     * @param suspectsEntries whether the peer's own counter entries must be verified too
     */
    AntiEntropy(
            long id,
            ReplicaId self,
            ReplicaId partner,
            SnapshotSettings settings,
            Rules rules,
            Counting counting,
            ShardReader store,
            boolean suspectsEntries,
            long ticks) {
        this.id = id;
        this.partner = partner;
        this.leads = self.compareTo(partner) < 0;
        this.settings = settings;
        this.rules = rules;
        this.counting = counting;
        this.store = store;
        this.suspectsEntries = suspectsEntries;
        this.startedAt = ticks;
        this.lastProgressAt = ticks;
    }

    void initiate(StepState step) {
        initiated = true;
        shard = new ShardAtCut(store.readSnapshot(), rules);
        step.send(partner, new Message.Digest(id, Phase.REQUEST, shard.start(), List.of()));
    }

    void respondTo(Message.Digest request) {
        peerApplied = request.applied();
    }

    boolean isInitiator() {
        return initiated;
    }

    /** Whether this side has sent a request that the peer has not accepted yet. */
    boolean awaitsAcceptance() {
        return peerApplied == null;
    }

    /** Handles the peer's acceptance or its hashes, which also name the cut. */
    void receive(StepState step, Message.Digest digest) {
        lastProgressAt = step.now.ticks();
        if (awaitsAcceptance()) {
            peerApplied = digest.applied();
            cutAt(peerApplied);
        }
        boolean sameCut = shard != null && cut().equals(digest.applied());
        if (sameCut && peerHashes == null && digest.buckets().size() == DigestScan.BUCKETS) {
            peerHashes = digest.buckets();
            compare();
        }
    }

    private void cutAt(VersionVector cut) {
        shard.cutAt(cut);
        if (suspectsEntries && rules.mayCheckEntries(cut, peerApplied)) {
            check = Optional.of(new CounterEntryCheck(shard, partner));
        }
        scan = new DigestScan(shard, rules, check);
    }

    private VersionVector cut() {
        return shard.cut().orElseThrow();
    }

    /**
     * Retains the deltas of a step that may be needed to reach the cut.
     *
     * @return false if there are too many, because one side lags too far behind
     */
    boolean retain(StepState step) {
        if (initiated) {
            shard.retain(step.deltas());
        }
        return !initiated || !shard.isOverLimit();
    }

    /** Whether {@link #work} has something to do at an applied vector. If not, the session waits for messages. */
    boolean hasWork(VersionVector applied) {
        if (shard == null) {
            return rules.mayCutAt(applied, peerApplied);
        }
        return shard.isAtCut() ? localHashes == null || mustSend || checksEntries() : shard.canRollForward();
    }

    private boolean checksEntries() {
        return localHashes != null && check.isPresent() && !check.get().isComplete();
    }

    /** Performs one increment of work, if there is any. */
    void work(StepState step, int pieceRows) {
        // A read snapshot does not contain the changes of the current step.
        if (!hasWork(step.state.applied())) {
            return;
        }
        lastProgressAt = step.now.ticks();
        if (shard == null) {
            shard = new ShardAtCut(store.readSnapshot(), rules);
            cutAt(shard.start());
            step.send(partner, new Message.Digest(id, Phase.ACCEPT, cut(), List.of()));
        } else if (!shard.isAtCut()) {
            shard.rollForward();
        } else if (localHashes == null) {
            scan(step, pieceRows);
        } else if (mustSend) {
            rows.step(pieceRows).ifPresent(chunk -> send(step, chunk));
        } else {
            check.orElseThrow().step(pieceRows);
        }
    }

    private void scan(StepState step, int pieceRows) {
        step.hashed = scan.step(pieceRows);
        if (step.hashed < pieceRows) {
            localHashes = scan.hashes();
            scanMillis = step.now.ticks() - startedAt;
            step.send(partner, new Message.Digest(id, Phase.HASHES, cut(), localHashes));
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
            rows = new BucketRows(shard, differing.peekFirst());
            mustSend = leads;
            peerFinished = false;
        }
    }

    private void send(StepState step, byte[] chunk) {
        int bucket = differing.peekFirst();
        mustSend = false;
        step.send(partner, new Message.DigestRows(id, bucket, rows.isEnded(), chunk));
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
            chunk.checkWriters(cut());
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
            if (rules.isMissed(row.register(), local) && counting.merge(step, row.key(), row.register(), cut())) {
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

    /** Whether more buckets differ than this session exchanges. */
    boolean leavesBuckets() {
        return findings.left > 0;
    }

    /** Whether the peer's counter entries are suspect, but cannot be verified at this cut. */
    boolean skipsEntries() {
        return suspectsEntries && check.isEmpty();
    }

    /** Whether the peer's counter entries equal its credits, as far as they have been checked. */
    boolean areEntriesConsistent() {
        return check.map(CounterEntryCheck::isConsistent).orElse(true);
    }

    /** Whether the peer has timed out. Its scan is allowed to take twice as long as the local one. */
    boolean isTimedOut(StepState step) {
        return !hasWork(step.applied) && step.now.ticks() - lastProgressAt >= settings.timeoutMillis() + 2 * scanMillis;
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
        if (shard != null) {
            shard.close();
        }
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
