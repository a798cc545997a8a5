package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.DigestFrame.Phase;
import dev.likewise.replication.proto.DigestFrame.Purpose;
import dev.likewise.replication.replica.DigestScan.BucketRows;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.replica.StepOutcome.ReplicaFault;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.wire.ChunkReader;
import dev.likewise.replication.wire.ChunkReader.DecodedChunk;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.Message.DigestScope;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * One anti-entropy session, which compares a range of subjects on two replicas while both keep accepting writes.
 *
 * <p>The replicas first agree on a cut through the delta logs (ADR 0057). The initiator opens a read snapshot and sends
 * its applied vector. The responder waits until it has applied as much, opens its own read snapshot, and returns that
 * vector as the cut, to which the initiator rolls its snapshot forward. Both sides then send a hash of each bucket of
 * registers. If some hashes differ, both send the registers of a few of those buckets, and each merges what it lacks.
 * Three more buckets hold the counter entries, which {@link CountRepair} repairs.
 *
 * <p>Both sides process the same buckets in the same order, starting with the smaller replica id. They alternate, so
 * that each chunk acknowledges the previous one and requests the next, until both sides have sent their last. At most
 * one chunk is therefore in flight. If it is lost, both sides time out and compare again later.
 *
 * <p>Source: Demers et al., "Epidemic algorithms for replicated database maintenance", PODC 1987.
 */
final class AntiEntropySession implements AutoCloseable {
    /** The maximum number of register buckets that one session exchanges. The next session handles the rest. */
    private static final int EXCHANGED_MAX = 4;

    final long id;
    final ReplicaId partner;
    private final ReplicaId self;
    private final boolean leads;
    private final SnapshotSettings settings;
    private final Rules rules;
    private final Counting counting;
    private final ShardReader store;
    private DigestScope scope;
    private final Findings findings = new Findings();
    private long keptAliveAt;
    private long lastProgressAt;
    private boolean initiated;

    /** The applied vector of the peer's read snapshot; {@code null} until the responder has accepted. */
    private VersionVector peerApplied;

    /** The local data; {@code null} while the responder catches up. */
    private ShardAtCut shard;

    /** {@code null} until the cut is known. */
    private DigestScan scan;

    private CountRepair repair;

    /** The local hashes; {@code null} while the scan runs. */
    private List<ByteString> localHashes;

    /** The peer's hashes; {@code null} until they arrive. */
    private Message.Digest peerHashes;

    private boolean compared;

    /** The differing buckets that remain to be exchanged. The first one is in progress. */
    private final Deque<Integer> differing = new ArrayDeque<>();

    private BucketRows rows;

    /** Whether this side must send the next chunk. */
    private boolean mustSend;

    private boolean peerFinished;

    /** Creates a session, which the caller starts with {@link #initiate} or {@link #respondTo}. */
    AntiEntropySession(
            long id,
            ReplicaId self,
            ReplicaId partner,
            SnapshotSettings settings,
            Rules rules,
            Counting counting,
            ShardReader store,
            DigestScope scope) {
        this.id = id;
        this.partner = partner;
        this.leads = self.compareTo(partner) < 0;
        this.settings = settings;
        this.rules = rules;
        this.counting = counting;
        this.store = store;
        this.self = self;
        this.scope = scope;
    }

    void initiate(StepState step) {
        startTimers(step);
        initiated = true;
        shard = new ShardAtCut(store.readSnapshot(), rules);
        step.send(partner, new Message.Digest(id, Phase.REQUEST, shard.start(), List.of(), scope));
    }

    void respondTo(StepState step, Message.Digest request) {
        startTimers(step);
        peerApplied = request.applied();
    }

    private void startTimers(StepState step) {
        keptAliveAt = step.now.ticks();
        lastProgressAt = keptAliveAt;
    }

    boolean isInitiator() {
        return initiated;
    }

    /** Whether this side has sent a request that the peer has not accepted yet. */
    boolean awaitsAcceptance() {
        return peerApplied == null;
    }

    /** Handles the peer's acceptance, its hashes or a sign of life, all of which name the cut. */
    void receive(StepState step, Message.Digest digest) {
        lastProgressAt = step.now.ticks();
        if (awaitsAcceptance()) {
            peerApplied = digest.applied();
            cutAt(peerApplied);
        }
        boolean sameCut = shard != null && cut().equals(digest.applied());
        if (sameCut && !compared && digest.buckets().size() == DigestScan.BUCKETS) {
            peerHashes = digest;
            compare();
        }
    }

    private void cutAt(VersionVector cut) {
        shard.cutAt(cut);
        beginScan();
    }

    private void beginScan() {
        localHashes = null;
        repair = new CountRepair(self, shard.derived(), rules, counting);
        scan = new DigestScan(shard, scope, rules, leads ? List.of(self, partner) : List.of(partner, self), repair);
    }

    /** Returns what is compared. Its end is final once the session is complete. */
    DigestScope scope() {
        return scope;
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
        return shard.isAtCut() ? localHashes == null || mustSend : shard.canRollForward();
    }

    /** Performs one increment of work, if there is any. */
    void work(StepState step, int pieceRows) {
        // A read snapshot does not contain the changes of the current step.
        if (!hasWork(step.state.applied()) || (shard == null && step.repaired)) {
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
        } else {
            rows.step(pieceRows).ifPresent(chunk -> send(step, chunk));
        }
    }

    private void scan(StepState step, int pieceRows) {
        if (scan.step(step, pieceRows)) {
            scope = scan.scanned();
            scope.end().ifPresent(repair::endAt);
            localHashes = scan.hashes();

            step.send(partner, new Message.Digest(id, Phase.HASHES, cut(), localHashes, scope));
            compare();
        }
    }

    private void compare() {
        if (localHashes == null || peerHashes == null || compared) {
            return;
        }
        Optional<Subject> peerEnd = peerHashes.scope().end();
        if (!peerEnd.equals(scope.end())) {
            // A side that lacks registers reaches the limit later, and scans again up to the other's end.
            if (peerEnd.filter(scope::reaches).isPresent()) {
                scope = scope.endingAt(peerEnd);
                beginScan();
            }
            return;
        }
        compared = true;
        List<Integer> buckets = IntStream.range(0, DigestScan.REGISTER_BUCKETS)
                .filter(this::differs)
                .boxed()
                .toList();
        buckets.stream().limit(EXCHANGED_MAX).forEach(differing::add);
        findings.buckets = buckets.size();
        findings.left = findings.buckets - differing.size();
        // Only its owner can tell which copy of an entry is right, so those of other members are not exchanged.
        IntStream.range(DigestScan.REGISTER_BUCKETS, DigestScan.OTHER_ENTRIES)
                .filter(this::differs)
                .forEach(differing::add);
        beginBucket();
    }

    private boolean differs(int bucket) {
        return !localHashes.get(bucket).equals(peerHashes.buckets().get(bucket));
    }

    private void beginBucket() {
        if (!differing.isEmpty()) {
            rows = scan.new BucketRows(differing.peekFirst());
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
     * Merges rows of the bucket in progress, and ignores those of other buckets.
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
            merge(step, chunk);
        } catch (IllegalArgumentException unreadable) {
            String detail = "bucket " + message.bucket() + ": " + unreadable.getMessage();
            step.fault(ReplicaFault.Kind.SNAPSHOT_UNREADABLE, partner, partner, detail);
            return false;
        }
        peerFinished |= message.last();
        mustSend = true;
        endBucketIfDone();
        return true;
    }

    private void merge(StepState step, DecodedChunk chunk) {
        step.load(chunk.registers().stream().map(DecodedChunk.Row::key).toList());
        for (DecodedChunk.Row row : chunk.registers()) {
            LwwRegister local = step.register(row.key()).register();
            if (rules.isMissed(row.register(), local) && repair.restore(step, row.key(), row.register(), cut())) {
                findings.repaired.add(row.key().subject());
            }
        }
        chunk.counterEntries()
                .forEach((subject, entries) -> entries.forEach((id, entry) -> {
                    if (repair.receive(step, subject, id, entry)) {
                        findings.recounted.add(subject);
                    }
                }));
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
        return compared && differing.isEmpty();
    }

    /** Whether more buckets differ than this session exchanges. */
    boolean leavesBuckets() {
        return findings.left > 0;
    }

    boolean registersDiffer() {
        return findings.buckets > 0;
    }

    /** Whether the copies of the peer's counter entries differ from the originals. */
    boolean peerEntriesDiffer() {
        return compared && differs(scan.bucketOf(partner));
    }

    /**
     * Ends a complete session that leaves no buckets; see {@link CountRepair#finish}.
     *
     * @return whether the session has changed anything
     */
    boolean repairCounts(StepState step, boolean confirmedByAll) {
        repair.finish(step, confirmedByAll, findings.recounted::add);
        return findings.repaired.count + findings.recounted.count > 0;
    }

    /** Whether a complete session has found something that only other members can resolve. */
    boolean needsOtherMembers() {
        // If a recheck passed a difference on, one that cannot be repaired would circulate forever.
        return repair.hasDrift() || (scope.purpose() != Purpose.RECHECK && differs(DigestScan.OTHER_ENTRIES));
    }

    /** Whether the work may be paced. Accepting a request may not, because the peer retains deltas until then. */
    boolean isUpkeep() {
        return scope.purpose() != Purpose.PROOF && shard != null;
    }

    /** Keeps the peer from timing out while this side reads, which can take any length of time. */
    void keepAlive(StepState step) {
        // The message names the cut, which the initiator may not have applied yet.
        boolean isReading = scan != null && step.applied.covers(cut()) && hasWork(step.applied);
        if (isReading && step.now.ticks() - keptAliveAt >= settings.timeoutMillis() / 3) {
            keptAliveAt = step.now.ticks();
            step.send(partner, new Message.Digest(id, Phase.BUSY, cut(), List.of()));
        }
    }

    /** Whether the peer has timed out. */
    boolean isTimedOut(StepState step) {
        return !hasWork(step.applied) && step.now.ticks() - lastProgressAt >= settings.timeoutMillis();
    }

    /** Reports all differences and repairs at the end of the session. */
    void report(StepState step) {
        if (registersDiffer()) {
            step.fault(ReplicaFault.Kind.DIGEST_DIFFERS, partner, partner, findings.describe(isComplete()));
        }
        if (findings.recounted.count > 0) {
            String detail = "counter entries were wrong here or on the peer" + findings.recounted.describe("repaired");
            step.fault(ReplicaFault.Kind.COUNT_REPAIRED, partner, self, detail);
        }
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

        /** Counter entries that have been repaired. */
        private final Keys recounted = new Keys();

        private String describe(boolean finished) {
            StringBuilder text = new StringBuilder()
                    .append(buckets)
                    .append(" of ")
                    .append(DigestScan.REGISTER_BUCKETS)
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

        private void add(Subject subject) {
            count++;
            if (subject.relation() != Relation.LIKE) {
                return;
            }
            if (posts.size() < NAMED_MAX) {
                posts.add(subject.id());
            } else {
                more |= !posts.contains(subject.id());
            }
        }

        private String describe(String what) {
            String names = posts.isEmpty() ? "" : ", of " + String.join(", ", posts) + (more ? ", …" : "");
            return "; " + count + " " + what + names;
        }
    }
}
