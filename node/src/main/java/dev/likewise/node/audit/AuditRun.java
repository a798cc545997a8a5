package dev.likewise.node.audit;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditFinding.Kind;
import dev.likewise.node.api.AuditReport.AuditedShard;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.audit.CreditSum.Difference;
import dev.likewise.node.audit.Pacer.CancelledException;
import dev.likewise.node.audit.PinnedShard.Measurement;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.UnreadableRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * One audit. It compares registers and columns shard by shard, and measures differences again until the shard is at
 * rest or the time is over. Then it checks the member rows, repairs if asked to, and reports. One thread.
 */
final class AuditRun {
    /** Three heartbeats. By then every connected peer of an idle shard has reported what it has applied. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long SETTLE_PAUSE_MILLIS = 100;

    /** Further suspects are reported at once and left to the next audit. */
    private static final int SUSPECTS_MAX = 10_000;

    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long LOOK_MILLIS = 10;

    private static final int COMMENTS_A_PAGE = 100;

    /** In a busy shard other records come before the repair's record, so the first look may be too early. */
    private static final int LOOKS = 3;

    private static final long LOOKS_PAUSE_MILLIS = 300;

    private static final String IN_FLIGHT = "not decidable yet: records are under way, or a member is away";

    private static final String STANDS_STILL =
            "not decidable: nothing has moved since the audit before, so look for a member that is away";

    private static final String DAMAGED =
            "this node cannot show this comment: audit another node, and start this one over if that one is clean";

    private record Place(int shard, Subject subject) {}

    private final AuditedNode node;
    private final Scope scope;
    private final Findings findings;
    private final Pacer pacer;
    private final boolean repair;
    private final Set<AuditFinding> undecidedBefore;
    private final Map<Place, Suspect> suspects = new LinkedHashMap<>();
    private final MemberRowAudit rows;
    private final Set<UnreadableRow> skippedRows = new HashSet<>();

    /** The sums of these subjects lack a row, so they must be neither compared nor repaired. */
    private final Set<Place> withSkippedRows = new HashSet<>();

    /** @param undecidedBefore the findings that the previous audit could not decide, without their detail */
    AuditRun(AuditedNode node, Scope scope, Findings findings, Pacer pacer, Set<AuditFinding> undecidedBefore) {
        this.node = node;
        this.scope = scope;
        this.findings = findings;
        this.pacer = pacer;
        this.repair = findings.request().repair();
        this.undecidedBefore = undecidedBefore;
        this.rows = new MemberRowAudit(node, findings, pacer);
    }

    /**
     * Runs the audit and fills its findings.
     *
     * @throws CancelledException if the audit was cancelled
     * @throws StoreException if the whole store fails
     * @throws IllegalStateException if the store was closed meanwhile
     */
    void run() {
        scope.shards().forEach(this::shard);
        findings.request().posts().stream().distinct().forEach(this::restOfPost);
        settle();
        if (scope.memberRows()) {
            memberRows(subject -> true);
        } else if (repair && !withOwnDrift().isEmpty()) {
            // Before a repair, find out whether the column is wrong or a register is lost.
            memberRows(subject -> suspects.values().stream().anyMatch(suspect -> suspect.subject.equals(subject)));
        }
        if (repair) {
            findings.phase("repair");
            repairColumns();
        }
        suspects.values().forEach(this::report);
    }

    private void shard(int shard, List<Subject> subjects) {
        read(shard, subjects);
        findings.shardDone();
    }

    /** @param subjects empty for the whole shard */
    private void read(int shard, List<Subject> subjects) {
        try (PinnedShard pinned =
                PinnedShard.of(node, node.store().get().shard(shard).skipping(row -> skipped(shard, row)))) {
            ShardAudit audit = new ShardAudit(shard, pinned);
            SubjectWalk walk = new SubjectWalk(pinned.moment(), pacer);
            if (subjects.isEmpty()) {
                walk.all(audit);
            } else {
                subjects.forEach(subject -> walk.one(subject, audit));
            }
            findings.shardRead(audit.read());
        } catch (StoreException e) {
            unreadable(shard, Optional.empty(), e.getMessage());
        }
    }

    /** Checks all that a post has beside its likes: comments, their replies and likes, reactions and shares. */
    private void restOfPost(String post) {
        Erasure.OF_POST.stream()
                .filter(relation -> relation != Relation.LIKE)
                .sorted()
                .forEach(relation -> subject(new Subject(relation, post)));
    }

    /** Pins each subject alone, because a post may have more comments than a list of their subjects should hold. */
    private void subject(Subject subject) {
        for (int shard : node.placement().shardsOf(subject)) {
            try {
                ShardReader reader = node.store().get().shard(shard);
                pacer.read(1);
                List<PresentMember> page = reader.presentMembers(subject, "", COMMENTS_A_PAGE);
                if (!page.isEmpty() || !reader.columns(subject).isEmpty()) {
                    findings.looked(shard, subject);
                    read(shard, List.of(subject));
                }
                while (Relation.holdsComments(subject.relation()) && !page.isEmpty()) {
                    page.forEach(comment -> under(subject, comment.member()));
                    page = reader.presentMembers(
                            subject, page.get(page.size() - 1).member(), COMMENTS_A_PAGE);
                }
            } catch (StoreException e) {
                unreadable(shard, Optional.empty(), e.getMessage());
            }
        }
    }

    private void under(Subject comments, String id) {
        subject(Subject.likesOfComment(id));
        if (comments.relation() == Relation.COMMENT) {
            subject(Subject.replies(id));
        }
    }

    private void memberRows(Predicate<Subject> wanted) {
        findings.phase("members");
        try {
            rows.scan(wanted, (subject, shard) -> {
                Suspect suspect = suspects.get(new Place(shard, subject));
                if (suspect != null) {
                    suspect.registerLost();
                }
            });
        } catch (StoreException e) {
            unreadable(AuditFinding.NO_SHARD, Optional.empty(), e.getMessage());
        }
    }

    private void skipped(int shard, UnreadableRow row) {
        if (skippedRows.add(row)) {
            row.subject().ifPresent(subject -> withSkippedRows.add(new Place(shard, subject)));
            unreadable(shard, row.subject().map(Labels::subject), row.reason());
        }
    }

    private void unreadable(int shard, Optional<Subject> subject, String reason) {
        findings.drift(new AuditFinding(
                Kind.UNREADABLE, shard, subject, "", "", Optional.empty(), 0, 0, false, reason, VersionVector.EMPTY));
    }

    private void suspect(Suspect suspect) {
        decideIfAtRest(suspect);
        if (suspects.size() < SUSPECTS_MAX) {
            suspects.put(new Place(suspect.shard, suspect.subject), suspect);
        } else {
            report(suspect);
        }
    }

    /** Measures undecided suspects again until they are sound, their shard is at rest, or the time is over. */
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
                decideIfAtRest(suspect);
            }
            suspects.values().removeIf(suspect -> suspect.measured().isSound());
            open = undecided();
        }
    }

    private List<Suspect> undecided() {
        return suspects.values().stream().filter(Suspect::isUndecided).toList();
    }

    private void decideIfAtRest(Suspect suspect) {
        Measurement measured = suspect.measured();
        if (measured.quiet() && wasAtRest(suspect.shard, measured.state())) {
            suspect.decide();
        }
    }

    /**
     * Whether the shard is known to have been at rest in this state. Only then must the columns add up to the count.
     *
     * <p>It was at rest if every active member has reported exactly this applied vector. Then all hold the same
     * registers, and all corrections have arrived: a replica writes a correction in the same commit as its cause, so
     * its applied vector would differ. Silence is not enough: a region that is cut off can owe corrections for hours.
     */
    private boolean wasAtRest(int shard, ShardState moment) {
        MemberTable members = node.members().get();
        // A retired replica's column is exact only after it is derived from the registers.
        boolean derived = moment.derived().containsAll(members.retired());
        Map<ReplicaId, PeerProgress> peers = node.peers().apply(shard);
        // Only reports count: a peer acknowledges a record before it sends the correction that the record has caused.
        return derived
                && members.active().stream()
                        .filter(member -> !member.equals(node.self()))
                        .map(peers::get)
                        .allMatch(peer -> peer != null && peer.reported().equals(moment.applied()));
    }

    private List<Suspect> withOwnDrift() {
        return suspects.values().stream()
                .filter(suspect -> !suspect.measured().own().isEmpty())
                .toList();
    }

    /**
     * Asks the replicas to repair their own columns, and notes the results in the suspects.
     *
     * <p>A difference that was measured earlier is still right, because every step moves column and credits by the same
     * amount. {@link Input.Repair} carries the log position of the measurement, so that two repairs cannot add up.
     */
    private void repairColumns() {
        Map<Integer, List<Suspect>> byShard = new TreeMap<>();
        withOwnDrift().stream()
                .filter(suspect -> !suspect.isRegisterLost())
                .forEach(suspect -> byShard.computeIfAbsent(suspect.shard, shard -> new ArrayList<>())
                        .add(suspect));
        byShard.forEach(this::repair);
    }

    private void repair(int shard, List<Suspect> some) {
        long latest = 0;
        for (Suspect suspect : some) {
            long measuredAt = suspect.measured().state().applied().seq(node.self());
            for (Difference own : suspect.measured().own()) {
                missing(own)
                        .ifPresent(missing -> node.repairs()
                                .deliver(shard, new Input.Repair(suspect.subject, missing, measuredAt, own.counted())));
            }
            latest = Math.max(latest, measuredAt);
        }
        awaitRecordAfter(shard, latest);
        some.forEach(suspect -> suspect.repaired(measureAfterRepair(shard, suspect.subject)));
    }

    /** The amount that the own column lacks; empty if it overflows a long. */
    private static OptionalLong missing(Difference own) {
        try {
            return OptionalLong.of(Math.subtractExact(own.expected(), own.found()));
        } catch (ArithmeticException outOfRange) {
            return OptionalLong.empty();
        }
    }

    /** Waits for a new own record, because a repair writes one. */
    private void awaitRecordAfter(int shard, long seq) {
        long start = pacer.nanos();
        while (node.store().get().shard(shard).state().applied().seq(node.self()) <= seq
                && pacer.nanos() - start < REPAIR_NANOS) {
            pacer.pause(LOOK_MILLIS);
        }
    }

    private Measurement measureAfterRepair(int shard, Subject subject) {
        Measurement seen = PinnedShard.measureNow(node, shard, subject, pacer);
        for (int looks = 1; looks < LOOKS && !seen.own().isEmpty(); looks++) {
            pacer.pause(LOOKS_PAUSE_MILLIS);
            seen = PinnedShard.measureNow(node, shard, subject, pacer);
        }
        return seen;
    }

    private void report(Suspect suspect) {
        for (Difference difference : suspect.measured().differences()) {
            boolean decided = suspect.isDecided(difference);
            boolean repaired = suspect.isRepaired(difference);
            AuditFinding finding = finding(suspect, difference, repaired);
            if (decided) {
                findings.drift(repaired ? finding : finding.with(suspect.advice(difference, repair)));

            } else if (!repaired) {
                findings.inFlight(finding.with(undecidedBefore.contains(finding) ? STANDS_STILL : IN_FLIGHT));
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
     * Reads one shard at one moment: adds up each subject, and looks for the row of each present register. For one
     * thread.
     */
    private final class ShardAudit implements SubjectWalk.Visitor {
        private final int shard;
        private final PinnedShard pinned;
        private Subject subject;
        private PnVector columns;
        private CreditSum sum;
        private boolean registerLost;
        private long subjects;
        private long registers;
        private long baseLikes;

        ShardAudit(int shard, PinnedShard pinned) {
            this.shard = shard;
            this.pinned = pinned;
        }

        @Override
        public void begin(Subject next, PnVector held) {
            subject = next;
            columns = held;
            sum = new CreditSum();
            registerLost = false;
        }

        @Override
        public void registers(List<KeyedRegister> some) {
            List<MemberRow> present = new ArrayList<>();
            List<MemberRow> absent = new ArrayList<>();
            for (KeyedRegister row : some) {
                sum.add(row.stored().register());
                if (Relation.holdsComments(subject.relation())) {
                    checkComment(row);
                }
                baseLikes += row.key().isBase() ? row.stored().register().weight() : 0;
                MemberRow memberRow =
                        MemberRow.of(row.key(), row.stored().register().since());
                (row.stored().register().present() ? present : absent).add(memberRow);
            }
            Set<MemberRow> there = pinned.moment().memberRows(present);
            present.removeAll(there);
            rows.found(Kind.MEMBER_ROW_MISSING, shard, applied(), present);
            // Other audits find the rows of absent registers when they scan all member rows.
            if (scope.isPosts()) {
                List<MemberRow> left = List.copyOf(pinned.moment().memberRows(absent));
                // A row with the time of an absent register shows that the register changed without a tap.
                registerLost |= !left.isEmpty();
                rows.found(Kind.MEMBER_ROW_STRAY, shard, applied(), left);
            }
        }

        private void checkComment(KeyedRegister row) {
            try {
                Comment.in(row.stored().register());
            } catch (IllegalArgumentException damaged) {
                // Without the message, which may quote the body.
                findings.drift(new AuditFinding(
                        Kind.DAMAGED_COMMENT,
                        shard,
                        Optional.of(subject),
                        "comment " + row.key().member(),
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
            Measurement measured = pinned.measure(sum, columns);
            if (!measured.isSound() && !withSkippedRows.contains(new Place(shard, subject))) {
                Suspect suspect = new Suspect(shard, subject, measured);
                if (registerLost) {
                    suspect.registerLost();
                }
                suspect(suspect);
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
     * @param memberRows whether to scan all member rows
     */
    record Scope(NavigableMap<Integer, List<Subject>> shards, boolean memberRows) {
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

        /** One slot of {@link KnownDrift}: a shard, or the member rows. */
        static Scope slot(int slot, ShardPlacement placement) {
            NavigableMap<Integer, List<Subject>> shards = new TreeMap<>();
            if (slot < placement.shards()) {
                shards.put(slot, List.of());
            }
            return new Scope(shards, slot == placement.shards());
        }

        /** Whether only some posts are checked. */
        boolean isPosts() {
            return shards.values().stream().anyMatch(subjects -> !subjects.isEmpty());
        }
    }
}
