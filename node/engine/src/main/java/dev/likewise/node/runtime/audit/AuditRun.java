package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditFinding.FindingKind;
import dev.likewise.node.api.AuditReport.AuditedShard;
import dev.likewise.node.runtime.audit.CreditSum.Difference;
import dev.likewise.node.runtime.audit.KnownDrift.ShardSubject;
import dev.likewise.node.runtime.audit.Pacer.CanceledException;
import dev.likewise.node.runtime.audit.PinnedShard.Measurement;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.UnreadableRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One audit. It compares registers with counter entries shard by shard, and re-measures discrepancies until the shard
 * has converged or a timeout expires. It then checks the element index, repairs, and reports. Not thread-safe.
 *
 * <p>A counter entry is repaired only from registers that a second source confirms (ADR 0057). With peers, that is left
 * to anti-entropy. Without them, the second source is the element index.
 */
final class AuditRun {
    /** The last row of a range. Only the element index is ordered by time. */
    record Position(Subject subject, String element, HybridTimestamp time) {}

    /** Three heartbeats. By then every connected peer of an idle shard has reported what it has applied. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long SETTLE_PAUSE_MILLIS = 100;

    /** Further suspects are reported at once and left to the next audit. */
    private static final int SUSPECTS_MAX = 10_000;

    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int COMMENTS_PER_PAGE = 100;

    private static final String IN_FLIGHT = "not decidable yet: deltas are in flight, or a member is unreachable";

    private static final String STALLED =
            "not decidable: no progress since the previous audit, so check for an unreachable member";

    private static final String DAMAGED =
            "this node cannot decode this comment: audit another node, and re-bootstrap this one if that one is clean";

    private final AuditedNode node;
    private final Scope scope;
    private final Findings findings;
    private final Pacer pacer;

    private final Set<AuditFinding> undecidedBefore;
    private final Map<ShardSubject, Suspect> suspects = new LinkedHashMap<>();
    private final ElementRowAudit rows;

    /** The fraction of the element index that a scan checks. Subjects that are read by name are checked in full. */
    private final double sample;

    private final Set<UnreadableRow> skippedRows = new HashSet<>();

    /** The sums of these subjects are missing a register, so they must be neither compared nor repaired. */
    private final Set<ShardSubject> withSkippedRows = new HashSet<>();

    private final Set<ShardSubject> withSkippedCounter = new HashSet<>();
    private Optional<Position> stoppedAt = Optional.empty();

    /** @param undecidedBefore the findings that the previous audit could not decide, without their detail */
    AuditRun(AuditedNode node, Scope scope, Findings findings, Pacer pacer, Set<AuditFinding> undecidedBefore) {
        this.node = node;
        this.scope = scope;
        this.findings = findings;
        this.pacer = pacer;

        this.undecidedBefore = undecidedBefore;
        this.rows = new ElementRowAudit(node, findings, pacer);
        this.sample =
                findings.isBackground() && !scope.isPosts() ? node.indexSample().getAsDouble() : 1;
    }

    /**
     * Runs the audit and fills its findings.
     *
     * @return where the audit has reached the limit of its scope; empty if it has read everything
     * @throws CanceledException if the audit was canceled
     * @throws StoreException if the whole store fails
     * @throws IllegalStateException if the store was closed meanwhile
     */
    Optional<Position> run() {
        scope.shards().forEach(this::shard);
        findings.request().posts().stream().distinct().forEach(this::restOfPost);
        settle();
        boolean alone = !node.hasPeers();
        Set<Subject> drifted =
                withOwnDrift().stream().map(suspect -> suspect.subject).collect(Collectors.toSet());
        // Before repairing, determine whether the counter entry is wrong or a register was lost.
        if (alone && sample < 1) {
            withOwnDrift().forEach(suspect -> read(suspect.shard, List.of(suspect.subject)));
        }
        boolean indexRead = (scope.elementRows() || (alone && !drifted.isEmpty())) && elementRows(drifted);
        findings.phase("repair");
        if (!alone) {
            recheckWithPeers();
        } else if (indexRead) {
            repairEntries();
        }
        // No repair would overwrite an undecodable counter that has nothing to count.
        withSkippedCounter.stream()
                .filter(key -> !suspects.containsKey(key) && !withSkippedRows.contains(key))
                .forEach(
                        key -> node.repairs().deliver(key.shard(), new Input.Repair(key.subject(), 0, 0, node.self())));
        suspects.values().forEach(this::report);
        return stoppedAt;
    }

    private void recheckWithPeers() {
        Stream<ShardSubject> decided = suspects.values().stream()
                .filter(suspect -> suspect.measured().differences().stream().anyMatch(suspect::isDecided))
                .map(suspect -> new ShardSubject(suspect.shard, suspect.subject));
        Stream.concat(decided, Stream.concat(withSkippedRows.stream(), withSkippedCounter.stream()))
                .forEach(key -> node.repairs().deliver(key.shard(), new Input.Recheck(key.subject())));
    }

    private void shard(int shard, List<Subject> subjects) {
        read(shard, subjects);
        findings.shardDone();
    }

    /** @param subjects empty for the whole shard */
    private void read(int shard, List<Subject> subjects) {
        try (PinnedShard pinned =
                PinnedShard.of(node, node.store().get().shard(shard).skipping(row -> skipped(shard, row)))) {
            ShardAudit audit = new ShardAudit(shard, pinned, subjects.isEmpty());
            SubjectWalk walk = new SubjectWalk(pinned.readSnapshot(), pacer);
            if (subjects.isEmpty()) {
                Optional<Subject> after = scope.after().map(Position::subject);
                Optional<Subject> last = walk.range(after, scope.rows(), audit);
                findings.visited(
                        shard,
                        subject -> after.map(subject::compareTo).orElse(1) > 0
                                && last.map(subject::compareTo).orElse(0) <= 0);
                stoppedAt = last.map(subject -> new Position(subject, Ids.LAST, HybridTimestamp.ZERO));
            } else {
                subjects.forEach(subject -> walk.one(subject, audit));
                findings.visited(shard, Set.copyOf(subjects)::contains);
            }
            findings.shardRead(audit.read());
        } catch (StoreException e) {
            unreadable(shard, Optional.empty(), e.getMessage());
        }
    }

    /** Checks everything a post has besides its likes: comments, their replies and likes, and relations. */
    private void restOfPost(String post) {
        SortedSet<Relation> relations = new TreeSet<>(Relation.all());
        for (int shard : node.placement().shardsOf(Subject.post(post))) {
            try {
                relations.addAll(node.store().get().shard(shard).namedRelations());
            } catch (StoreException e) {
                unreadable(shard, Optional.empty(), e.getMessage());
            }
        }
        relations.stream()
                .filter(relation -> relation.subject() == Relation.IdType.POST && relation != Relation.LIKE)
                .forEach(relation -> subject(new Subject(relation, post)));
    }

    /** Uses a separate read snapshot per subject, because a post may have too many comments to list in memory. */
    private void subject(Subject subject) {
        for (int shard : node.placement().shardsOf(subject)) {
            try {
                ShardReader reader = node.store().get().shard(shard).skipping(row -> skipped(shard, row));
                pacer.read(1);
                List<PresentElement> page = reader.presentElements(subject, "", COMMENTS_PER_PAGE);
                if (!page.isEmpty() || !reader.counterEntries(subject).isEmpty()) {

                    read(shard, List.of(subject));
                }
                while (subject.relation().holdsComments() && !page.isEmpty()) {
                    page.forEach(comment -> under(subject, comment.element()));
                    page = reader.presentElements(
                            subject, page.get(page.size() - 1).element(), COMMENTS_PER_PAGE);
                }
            } catch (StoreException e) {
                unreadable(shard, Optional.empty(), e.getMessage());
            }
        }
    }

    private void under(Subject comments, String id) {
        for (Relation relation : Relation.all()) {
            // Replies cannot be nested.
            if (relation.subject() == Relation.IdType.POST_AND_COMMENT
                    && !(relation == Relation.REPLY && comments.relation() == Relation.REPLY)) {
                subject(Subject.ofComment(relation, comments.ownerId(), id));
            }
        }
    }

    /** Returns whether the index was readable. */
    private boolean elementRows(Set<Subject> drifted) {
        findings.phase("elements");
        try {
            if (scope.elementRows()) {
                Optional<ElementRow> after =
                        scope.after().map(at -> new ElementRow(at.element(), at.time(), at.subject()));
                stoppedAt = rows.scan(subject -> isSampled(), after, scope.rows())
                        .map(row -> new Position(row.subject(), row.element(), row.time()));
            } else {
                rows.scan(drifted::contains, Optional.empty(), Long.MAX_VALUE);
            }
            return true;
        } catch (StoreException e) {
            unreadable(AuditFinding.NO_SHARD, Optional.empty(), e.getMessage());
            return false;
        }
    }

    private boolean isSampled() {
        return ThreadLocalRandom.current().nextDouble() < sample;
    }

    private void skipped(int shard, UnreadableRow row) {
        if (skippedRows.add(row)) {
            Set<ShardSubject> skipped = row.member().isPresent() ? withSkippedRows : withSkippedCounter;
            row.subject().ifPresent(subject -> skipped.add(new ShardSubject(shard, subject)));
            unreadable(shard, row.subject().map(Labels::subject), row.reason());
        }
    }

    private void unreadable(int shard, Optional<Subject> subject, String reason) {
        findings.unreadable(new AuditFinding(
                FindingKind.UNREADABLE,
                shard,
                subject,
                "",
                "",
                Optional.empty(),
                0,
                0,
                false,
                reason,
                VersionVector.EMPTY));
    }

    private void suspect(Suspect suspect) {
        decideIfConverged(suspect);
        if (suspects.size() < SUSPECTS_MAX) {
            suspects.put(new ShardSubject(suspect.shard, suspect.subject), suspect);
        } else {
            report(suspect);
        }
    }

    /** Re-measures undecided suspects until they are consistent, their shard has converged, or the timeout expires. */
    private void settle() {
        long start = pacer.nanos();
        List<Suspect> open = undecided();
        while (!open.isEmpty() && pacer.nanos() - start < SETTLE_NANOS) {
            pacer.pause(SETTLE_PAUSE_MILLIS);
            for (Suspect suspect : open) {
                Measurement last = suspect.measured();
                VersionVector now =
                        node.store().get().shard(suspect.shard).state().applied();
                if (!last.quiet() || !now.equals(last.state().applied())) {
                    suspect.measureAgain(PinnedShard.measureNow(node, suspect.shard, suspect.subject, pacer));
                }
                decideIfConverged(suspect);
            }
            suspects.values().removeIf(suspect -> suspect.measured().isConsistent());
            open = undecided();
        }
    }

    private List<Suspect> undecided() {
        return suspects.values().stream().filter(Suspect::isUndecided).toList();
    }

    private void decideIfConverged(Suspect suspect) {
        Measurement measured = suspect.measured();
        if (measured.quiet() && wasConverged(suspect.shard, measured.state())) {
            suspect.decide();
        }
    }

    /**
     * Returns whether the shard is known to have converged in this state. Only then must the counter entries add up to
     * the count.
     *
     * <p>It has converged if every active member has reported exactly this applied vector. All members then hold the
     * same registers and all corrections have arrived, because a replica writes a correction in the same commit as its
     * cause, so its applied vector would otherwise differ. An absence of traffic is not enough: a partitioned region
     * can owe corrections for hours.
     */
    private boolean wasConverged(int shard, ShardState readSnapshot) {
        MemberTable members = node.members().get();
        // A retired replica's counter entry is exact only once it has been derived from the registers.
        boolean derived = readSnapshot.derived().containsAll(members.retired());
        Map<ReplicaId, PeerProgress> peers = node.peers().apply(shard);
        // Only reports count, because a peer acknowledges a delta before it sends the correction that the delta caused.
        return derived
                && members.active().stream()
                        .filter(member -> !member.equals(node.self()))
                        .map(peers::get)
                        .allMatch(peer -> peer != null && peer.reported().equals(readSnapshot.applied()));
    }

    private List<Suspect> withOwnDrift() {
        return suspects.values().stream()
                .filter(suspect -> !suspect.measured().own().isEmpty())
                .toList();
    }

    /**
     * Has the replicas repair their counter entries, and records the results in the suspects.
     *
     * <p>A difference measured earlier is still valid, because every step changes the entry and the credits by the same
     * amount. {@link Input.Repair} carries the log position of the measurement, so that a repair cannot be applied
     * twice.
     */
    private void repairEntries() {
        Map<Integer, List<Suspect>> byShard = new TreeMap<>();
        withOwnDrift().stream()
                .filter(suspect -> !rows.isDisputed(suspect))
                .forEach(suspect -> byShard.computeIfAbsent(suspect.shard, shard -> new ArrayList<>())
                        .add(suspect));
        byShard.forEach(this::repair);
    }

    private void repair(int shard, List<Suspect> some) {

        for (Suspect suspect : some) {
            long measuredAt = suspect.measured().state().applied().seq(node.self());
            for (Difference own : suspect.measured().own()) {
                missing(own)
                        .ifPresent(missing -> node.repairs()
                                .deliver(
                                        shard,
                                        new Input.Repair(
                                                suspect.subject,
                                                missing,
                                                measuredAt,
                                                own.replica().orElseThrow())));
            }
        }
        long start = pacer.nanos();
        some.forEach(suspect -> suspect.repaired(measureAfterRepair(shard, suspect.subject, start)));
    }

    /** Returns the amount missing from the local counter entry, or empty if it overflows a long. */
    private static OptionalLong missing(Difference own) {
        try {
            return OptionalLong.of(Math.subtractExact(own.expected(), own.found()));
        } catch (ArithmeticException outOfRange) {
            return OptionalLong.empty();
        }
    }

    private Measurement measureAfterRepair(int shard, Subject subject, long start) {
        Measurement seen = PinnedShard.measureNow(node, shard, subject, pacer);
        while (!seen.own().isEmpty() && pacer.nanos() - start < REPAIR_NANOS) {
            pacer.pause(SETTLE_PAUSE_MILLIS);
            seen = PinnedShard.measureNow(node, shard, subject, pacer);
        }
        return seen;
    }

    /** Says why a difference remains, and what to do. */
    private String advice(Suspect suspect) {
        if (node.hasPeers()) {
            return Suspect.LEFT_TO_PEERS;
        }
        return rows.isDisputed(suspect) ? Suspect.REGISTER_LOST : Suspect.REPAIR_TIMED_OUT;
    }

    private void report(Suspect suspect) {
        for (Difference difference : suspect.measured().differences()) {
            boolean decided = suspect.isDecided(difference);
            boolean repaired = suspect.isRepaired(difference);
            AuditFinding finding = finding(suspect, difference, repaired);
            if (decided) {
                findings.drift(suspect.subject, repaired ? finding : finding.with(advice(suspect)));
            } else if (!repaired) {
                findings.inFlight(finding.with(undecidedBefore.contains(finding) ? STALLED : IN_FLIGHT));
            }
        }
    }

    private static AuditFinding finding(Suspect suspect, Difference difference, boolean repaired) {
        return new AuditFinding(
                difference.kind(),
                suspect.shard,
                Optional.of(Labels.subject(suspect.subject)),
                Labels.counted(suspect.subject, difference.counted()),
                "",
                difference.replica(),
                difference.expected(),
                difference.found(),
                repaired,
                "",
                suspect.measured().state().applied());
    }

    /**
     * Audits one read snapshot of a shard: sums each subject and checks that every present register has its index row.
     * Not thread-safe.
     */
    private final class ShardAudit implements SubjectWalk.Visitor {
        private final int shard;
        private final PinnedShard pinned;
        private final boolean isScan;
        private Subject subject;
        private PnVector counterEntries;
        private CreditSum sum;

        private long subjects;
        private long registers;
        private long baseLikes;

        ShardAudit(int shard, PinnedShard pinned, boolean isScan) {
            this.shard = shard;
            this.pinned = pinned;
            this.isScan = isScan;
        }

        @Override
        public void begin(Subject next, PnVector held) {
            subject = next;
            counterEntries = held;
            sum = new CreditSum();
        }

        @Override
        public void registers(List<KeyedRegister> some) {
            List<ElementRow> present = new ArrayList<>();
            List<ElementRow> absent = new ArrayList<>();
            for (KeyedRegister row : some) {
                sum.add(row.stored().register());
                if (subject.relation().holdsComments()) {
                    checkComment(row);
                }
                baseLikes += row.key().isBase() ? row.stored().register().weight() : 0;
                ElementRow elementRow =
                        ElementRow.of(row.key(), row.stored().register().since());
                (row.stored().register().present() ? present : absent).add(elementRow);
                present.addAll(ElementRow.derivedFrom(row.key(), row.stored().register()));
            }
            present.removeIf(row -> isScan && !isSampled());
            Set<ElementRow> there = pinned.readSnapshot().elementRows(present);
            present.removeAll(there);
            rows.found(FindingKind.ELEMENT_ROW_MISSING, shard, pinned.readSnapshot(), present);
            // Other audits find the rows of absent registers when they scan the whole element index.
            if (scope.isPosts()) {
                List<ElementRow> left = List.copyOf(pinned.readSnapshot().elementRows(absent));
                rows.found(FindingKind.ELEMENT_ROW_STRAY, shard, pinned.readSnapshot(), left);
            }
        }

        private void checkComment(KeyedRegister row) {
            try {
                Comment.in(row.stored().register());
            } catch (IllegalArgumentException damaged) {
                // Omit the exception message, which may quote the body.
                findings.drift(
                        subject,
                        new AuditFinding(
                                FindingKind.DAMAGED_COMMENT,
                                shard,
                                Optional.of(subject),
                                "comment " + row.key().element(),
                                "",
                                Optional.empty(),
                                1,
                                0,
                                false,
                                DAMAGED,
                                applied()));
            }
        }

        @Override
        public void end() {
            subjects++;
            registers += sum.registers();
            Measurement measured = pinned.measure(sum, counterEntries);
            if (!measured.isConsistent() && !withSkippedRows.contains(new ShardSubject(shard, subject))) {
                suspect(new Suspect(shard, subject, measured));
            }
        }

        private VersionVector applied() {
            return pinned.state().applied();
        }

        /** How much of the shard was read. */
        AuditedShard read() {
            return new AuditedShard(shard, applied(), subjects, registers, baseLikes);
        }
    }

    /**
     * What one audit checks.
     *
     * @param shards the subjects to check, by shard; an empty list means the whole shard
     * @param elementRows whether to scan the element index
     * @param after where to continue, if the scope is one shard or the index
     * @param rows after about how many rows to stop
     */
    record Scope(
            NavigableMap<Integer, List<Subject>> shards, boolean elementRows, Optional<Position> after, long rows) {
        Scope(NavigableMap<Integer, List<Subject>> shards, boolean elementRows) {
            this(shards, elementRows, Optional.empty(), Long.MAX_VALUE);
        }

        Scope {
            shards = Collections.unmodifiableNavigableMap(shards);
        }

        /** The whole store. */
        static Scope all(ShardPlacement placement) {
            NavigableMap<Integer, List<Subject>> shards = new TreeMap<>();
            for (int shard = 0; shard < placement.shards(); shard++) {
                shards.put(shard, List.of());
            }
            return new Scope(shards, true);
        }

        /** Some posts, each once. */
        static Scope posts(List<String> posts, ShardPlacement placement) {
            NavigableMap<Integer, List<Subject>> shards = new TreeMap<>();
            posts.stream().distinct().map(Subject::post).forEach(post -> {
                for (int shard : placement.shardsOf(post)) {
                    shards.computeIfAbsent(shard, first -> new ArrayList<>()).add(post);
                }
            });
            return new Scope(shards, false);
        }

        static Scope subjects(Collection<ShardSubject> subjects) {
            NavigableMap<Integer, List<Subject>> shards = new TreeMap<>();
            subjects.forEach(key -> shards.computeIfAbsent(key.shard(), first -> new ArrayList<>())
                    .add(key.subject()));
            return new Scope(shards, false);
        }

        /** Whether only some posts are checked. */
        boolean isPosts() {
            return shards.values().stream().anyMatch(subjects -> !subjects.isEmpty());
        }
    }
}
