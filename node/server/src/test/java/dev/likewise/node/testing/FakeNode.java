package dev.likewise.node.testing;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.NodeView.ShardDigest;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Writes;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.telemetry.Health;
import dev.likewise.replication.link.Standing;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One in-memory replica that implements {@code node.api}. It follows the counting rule, and completes taps through a
 * {@link Delivery} that the test chooses. Thread-safe.
 */
public final class FakeNode implements Writes, Reads, IdempotencyRecords, Siblings, NodeView {
    public static final ReplicaId SELF = ReplicaId.of("us", "us-1", "0aa");
    public static final ReplicaId OTHER = ReplicaId.of("eu", "eu-1", "0bb");

    public static final int SHARDS = 4;
    static final UserRange LOWER = new UserRange(0, UserRange.ALL.middle());
    static final UserRange UPPER = new UserRange(UserRange.ALL.middle(), UserRange.POSITIONS);

    /** Determines how a result is delivered to the pending write. */
    public interface Delivery {
        void deliver(PendingWrite pending, Runnable completion);
    }

    /** An action that blocks a read. */
    public interface Blocking {
        void await() throws InterruptedException;
    }

    public final FakeEvents events = new FakeEvents(SHARDS, this::members, this::failIfInjected);
    private final Map<RegisterKey, LwwRegister> registers = new TreeMap<>();
    /**
     * The counter entries of each half of the users, so that the node can also act as two cells; see {@link
     * FakeNodeRange}.
     */
    private final Map<UserRange, Map<Subject, PnVector>> counterEntries =
            Map.of(LOWER, new TreeMap<>(), UPPER, new TreeMap<>());

    private final Map<UserRange, CountWatch> watches = new ConcurrentHashMap<>();
    private final Map<String, IdempotencyRecord> idempotencyRecords = new ConcurrentHashMap<>();
    private final AtomicLong clock =
            new AtomicLong(HybridTimestamp.ofMicros(1_700_000_000_000_000L).packed());
    private volatile Delivery delivery =
            (pending, completion) -> pending.executor().execute(completion);
    public final AtomicInteger rejectedTaps = new AtomicInteger();
    public volatile SubmitResult accepted = SubmitResult.ACCEPTED;
    public final AtomicInteger memberScans = new AtomicInteger();
    public volatile boolean clockWrong;
    public volatile boolean registersFull;
    public volatile boolean busy;
    public volatile boolean failing;
    public volatile boolean published = true;
    /** Runs once, right after the next read of a count in memory. */
    public final AtomicReference<Runnable> afterMemoryRead = new AtomicReference<>(() -> {});

    public final AtomicInteger failedReads = new AtomicInteger();
    public volatile boolean likesInMemory;
    public volatile RuntimeException readFault;
    public volatile RegisterKey unreadable;
    public volatile Blocking beforeReads = () -> {};
    public volatile Blocking afterRegisters = () -> {};
    public volatile Optional<String> notReady = Optional.empty();
    public volatile List<String> warnings = List.of();
    public volatile int spread = 1;
    public volatile Optional<String> notReadable = Optional.empty();
    public volatile boolean joining;
    public volatile Freshness freshness =
            new Freshness(Instant.parse("2026-01-31T09:30:00.120Z"), new TreeSet<>(List.of()), Map.of("eu", 40L));
    public volatile RegionStatus region =
            new RegionStatus("region", List.of(new Region.SiblingStatus("us/us-2/0cc", true, true)));
    public volatile MemberTable members = MemberTable.EMPTY
            .with(ClusterId.foundedBy(SELF))
            .with(SELF, new ClusterMember(1, List.of("127.0.0.1:9080"), List.of("http://127.0.0.1:8080"), false))
            .with(OTHER, new ClusterMember(1, List.of("127.0.0.1:9081"), List.of("http://127.0.0.1:8081"), false));

    public void deliverBy(Delivery how) {
        delivery = how;
    }

    @Override
    public SubmitResult submit(PendingWrite tap) {
        return submit(tap, UserRange.ALL);
    }

    /**
     * @param range the users that the result counts
     */
    SubmitResult submit(PendingWrite tap, UserRange range) {
        if (accepted != SubmitResult.ACCEPTED) {
            rejectedTaps.incrementAndGet();
            return accepted;
        }
        if (failing) {
            delivery.deliver(tap, () -> tap.fail("the store failed"));
            return SubmitResult.ACCEPTED;
        }
        WriteResult result = tap.writes()
                ? apply(tap, range)
                : new WriteResult(WriteResult.Kind.SUPERSEDED, LwwRegister.NEVER, LwwRegister.NEVER, PnVector.EMPTY);
        if (!result.kind().isRejection()) {
            tap.idempotencyRecord(result).ifPresent(this::save);
        }
        delivery.deliver(tap, () -> tap.complete(result, Durability.NODE));
        return SubmitResult.ACCEPTED;
    }

    /** Fails the tests of a route that stores something that an export would lose. */
    private static void requireDeclaredPayload(Relation relation, LwwRegister register) {
        boolean kindFits =
                register.kind() == 0 || relation.payload() == Relation.Payload.KIND || relation.holdsComments();
        boolean bodyFits = register.body().isNone() || relation.payload() == Relation.Payload.BODY;
        if (register.present() && !(kindFits && bodyFits)) {
            throw new IllegalStateException("the row of " + relation.label() + " does not declare this kind or body");
        }
    }

    private synchronized WriteResult apply(Input.LocalWrite tap, UserRange range) {
        LwwRegister old = registers.getOrDefault(tap.key(), LwwRegister.NEVER);
        PnVector before = sum(tap.key().subject(), range);
        if (registersFull) {
            return new WriteResult(WriteResult.Kind.REGISTER_FULL, old, old, before);
        }
        if (clockWrong) {
            return new WriteResult(WriteResult.Kind.CLOCK_REJECTED, old, old, before);
        }
        HybridTimestamp aged =
                new HybridTimestamp(clock.addAndGet(1 << HybridTimestamp.COUNTER_BITS)).minusMicros(tap.ageMicros());
        if (tap.ageMicros() > 0 && tap.session().compareTo(aged) >= 0) {
            return new WriteResult(WriteResult.Kind.SUPERSEDED, old, old, before);
        }
        HybridTimestamp time =
                tap.session().compareTo(aged) < 0 ? aged : tap.session().next();
        if (time.compareTo(old.stamp().time()) <= 0) {
            if (tap.ageMicros() > 0) {
                return new WriteResult(WriteResult.Kind.SUPERSEDED, old, old, before);
            }
            time = old.stamp().time().next();
        }
        Stamp stamp = new Stamp(time, SELF);
        Optional<LwwRegister> made = tap.backdated().isPresent()
                ? tap.backdated()
                        .map(backdated -> CountingRule.tap(
                                old, backdated.weight(), backdated.kind(), backdated.body(), stamp.time(), stamp))
                : tap.apply(old, stamp);
        if (made.isEmpty()) {
            return new WriteResult(WriteResult.Kind.SUPERSEDED, old, old, before);
        }
        LwwRegister register = made.get();
        requireDeclaredPayload(tap.key().subject().relation(), register);
        int d = register.weight() - old.weight();
        registers.put(tap.key(), register);
        events.tap(placement().shardOf(tap.key()), tap.key(), register);
        UserRange half = halfOf(tap.key());
        PnVector after = sum(tap.key().subject(), half);
        for (ReplicaId entry : CountingRule.counterEntries(old, register, SELF)) {
            after = after.with(entry, after.counterEntry(entry).plus(CountingRule.creditChange(old, register, entry)));
        }
        counterEntries.get(half).put(tap.key().subject(), after);
        watchOf(half).replaced(tap.key(), old, register);
        boolean changed = d != 0 || old.kind() != register.kind();
        if (d != 0 || (changed && tap.key().subject().relation() == Relation.COMMENT)) {
            watchOf(half).changed(tap.key(), tap.present());
        }
        watchOf(half).changed(tap.key().subject());
        return new WriteResult(
                changed ? WriteResult.Kind.CHANGED : WriteResult.Kind.UNCHANGED,
                register,
                old,
                sum(tap.key().subject(), range));
    }

    @Override
    public Optional<IdempotencyRecord> find(String user, IdempotencyKey key) {
        failIfInjected();
        return Optional.ofNullable(idempotencyRecords.get(user + " " + key));
    }

    void save(IdempotencyRecord idempotencyRecord) {
        idempotencyRecords.put(idempotencyRecord.user() + " " + idempotencyRecord.key(), idempotencyRecord);
    }

    /** Merges a write from the other region. */
    public synchronized void mergeRemote(String post, String user, boolean present, HybridTimestamp time) {
        RegisterKey key = RegisterKey.like(post, user);
        LwwRegister old = registers.getOrDefault(key, LwwRegister.NEVER);
        registers.put(
                key, new LwwRegister(new Stamp(time, OTHER), present, present ? Credits.of(OTHER, 1) : Credits.NONE));

        UserRange half = halfOf(key);
        PnVector before = sum(key.subject(), half);
        counterEntries
                .get(half)
                .put(
                        key.subject(),
                        before.with(OTHER, before.counterEntry(OTHER).plus(present ? 1 : 0)));
        watchOf(half).replaced(key, old, registers.get(key));
        watchOf(half).changed(key, present);
        watchOf(half).changed(key.subject());
    }

    /** Sets the other region's counter entry of a post. */
    public synchronized void setEntry(String post, CounterEntry entry) {
        Subject subject = Subject.post(post);
        counterEntries.get(LOWER).put(subject, sum(subject, LOWER).with(OTHER, entry));
        watchOf(LOWER).changed(subject);
    }

    private static UserRange halfOf(RegisterKey key) {
        return LOWER.contains(key) ? LOWER : UPPER;
    }

    /** @param range all users, or a half */
    private synchronized PnVector sum(Subject subject, UserRange range) {
        return range.isAll()
                ? PnVector.sum(sum(subject, LOWER), sum(subject, UPPER))
                : counterEntries.get(range).getOrDefault(subject, PnVector.EMPTY);
    }

    private CountWatch watchOf(UserRange half) {
        return watches.getOrDefault(half, watches.getOrDefault(UserRange.ALL, CountWatch.NONE));
    }

    @Override
    public void watch(CountWatch by) {
        watch(by, UserRange.ALL);
    }

    public void watch(CountWatch by, UserRange range) {
        watches.put(range, by);
    }

    public synchronized LwwRegister register(String post, String user) {
        return registers.getOrDefault(RegisterKey.like(post, user), LwwRegister.NEVER);
    }

    @Override
    public boolean isBusy() {
        return busy;
    }

    @Override
    public Optional<String> rejection() {
        return accepted == SubmitResult.NOT_WRITABLE ? Optional.of("the disk is full") : Optional.empty();
    }

    @Override
    public PnVector counterEntries(Subject subject) {
        return counterEntries(subject, UserRange.ALL);
    }

    PnVector counterEntries(Subject subject, UserRange range) {
        failIfInjected();
        return sum(subject, range);
    }

    @Override
    public PnVector publishedEntries(Subject subject) {
        return publishedEntries(subject, UserRange.ALL);
    }

    synchronized PnVector publishedEntries(Subject subject, UserRange range) {
        PnVector found = published ? sum(subject, range) : null;
        afterMemoryRead.getAndSet(() -> {}).run();
        return found;
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        List<StoredRegister> found = stored(keys);
        for (int i = 0; i < keys.size(); i++) {
            if ((!likesInMemory && keys.get(i).subject().relation() == Relation.LIKE)
                    || keys.get(i).equals(unreadable)) {
                found.set(i, null);
            }
        }
        return found;
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        failIfInjected();
        if (keys.stream().anyMatch(key -> key.equals(unreadable))) {
            throw new StoreException("the row is unreadable", null);
        }
        List<StoredRegister> found = stored(keys);
        wait(afterRegisters);
        return found;
    }

    private synchronized List<StoredRegister> stored(List<RegisterKey> keys) {
        List<StoredRegister> found = new ArrayList<>();
        for (RegisterKey key : keys) {
            found.add(StoredRegister.of(registers.getOrDefault(key, LwwRegister.NEVER), 1));
        }
        return found;
    }

    @Override
    public synchronized List<PresentElement> elementsAfter(Subject subject, String after, int max) {
        failIfInjected();
        memberScans.incrementAndGet();
        return registers.entrySet().stream()
                .filter(register -> register.getKey().subject().equals(subject)
                        && register.getValue().present())
                .map(register -> new PresentElement(register.getKey().element(), register.getValue()))
                .filter(liker -> Ids.UTF8_ORDER.compare(liker.element(), after) > 0)
                .sorted(Comparator.comparing(PresentElement::element, Ids.UTF8_ORDER))
                .limit(max)
                .toList();
    }

    @Override
    public List<PresentElement> elementsBefore(Subject subject, String before, int max) {
        return elementsAfter(subject, "", Integer.MAX_VALUE).stream()
                .filter(row -> before.isEmpty() || Ids.UTF8_ORDER.compare(row.element(), before) < 0)
                .sorted(Comparator.comparing(PresentElement::element, Ids.UTF8_ORDER.reversed()))
                .limit(max)
                .toList();
    }

    @Override
    public PnVector storedEntries(Subject subject) {
        return counterEntries(subject);
    }

    @Override
    public synchronized List<ElementRow> rowsOf(String user, Relation relation, Optional<ElementRow> after, int max) {
        failIfInjected();
        return registers.entrySet().stream()
                .filter(register -> register.getValue().present())
                .flatMap(register -> Stream.concat(
                        Stream.of(ElementRow.of(
                                register.getKey(), register.getValue().since())),
                        ElementRow.derivedFrom(register.getKey(), register.getValue()).stream()))
                .filter(row ->
                        row.subject().relation() == relation && row.element().equals(user))
                .filter(row -> after.isEmpty() || row.compareTo(after.get()) > 0)
                .sorted()
                .limit(max)
                .toList();
    }

    private static void wait(Blocking blocking) {
        try {
            blocking.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException("stopped while reading", e);
        }
    }

    private void failIfInjected() {
        wait(beforeReads);
        if (readFault != null) {
            failedReads.incrementAndGet();
            throw readFault;
        }
    }

    @Override
    public String cluster() {
        return "test";
    }

    @Override
    public ReplicaId self() {
        return SELF;
    }

    @Override
    public ShardPlacement placement() {
        return new ShardPlacement(SHARDS, spread);
    }

    @Override
    public Health health() {
        Health.HealthIssue issue = new Health.HealthIssue(
                "LikewiseBackupOld",
                Health.Level.WARNING,
                List.of("us/us-1"),
                "a summary",
                "",
                Health.Danger.AT_RISK,
                "what it means",
                "what to do",
                List.of(new Health.Step("where", "a command")),
                "likewisebackupold");
        Health.NodeHealth node =
                new Health.NodeHealth("us/us-1", self().toString(), issue.level(), "accepts writes", true, "");
        return new Health(
                node.node(),
                issue.level(),
                "a headline",
                issue.danger(),
                "data",
                List.of(issue),
                List.of(node),
                issue.steps().get(0));
    }

    @Override
    public List<String> warnings() {
        return warnings;
    }

    @Override
    public Optional<String> notReady() {
        return notReady;
    }

    @Override
    public Optional<String> notReadable() {
        return notReadable;
    }

    @Override
    public boolean isJoining() {
        return joining;
    }

    @Override
    public long tapAgeLimitMillis() {
        return 86_400_000;
    }

    @Override
    public Freshness freshness() {
        return freshness;
    }

    @Override
    public MemberTable members() {
        return members;
    }

    @Override
    public List<PeerStatus> peers() {
        return List.of(new PeerStatus(
                OTHER.toString(),
                "eu",
                "127.0.0.1:9081",
                "up",
                "",
                "1.0.0",
                1,
                true,
                3,
                0.25,
                410,
                -20,
                1_000,
                2_000,
                30,
                40));
    }

    @Override
    public Standing standing() {
        return Standing.GOOD;
    }

    @Override
    public Stability stability() {
        return new Stability(SELF, members, shards(), Set.of(), Map.of());
    }

    @Override
    public List<ShardView> shards() {
        List<ShardView> views = new ArrayList<>();
        for (int shard = 0; shard < SHARDS; shard++) {
            views.add(new ShardView(
                    shard,
                    VersionVector.EMPTY.with(SELF, new LogPosition(shard + 1, 7)),
                    VersionVector.EMPTY,
                    HybridTimestamp.ZERO,
                    HybridTimestamp.ZERO,
                    Map.of(),
                    shard,
                    shard == 2,
                    new TombstoneGauges(2L * shard, shard, 3L * shard),
                    VersionVector.EMPTY,
                    ForkTips.NONE,
                    0,
                    ShardView.CellProgress.NONE,
                    Map.of()));
        }
        return views;
    }

    @Override
    public List<ShardDigest> digests() {
        failIfInjected();
        return shards().stream()
                .map(view -> new ShardDigest(view.shard(), view.applied(), "e" + view.shard(), "c" + view.shard(), 5))
                .toList();
    }

    @Override
    public boolean isAgeKnown(TapRequest.Age age) {
        return true;
    }

    @Override
    public RegionStatus region() {
        return region;
    }

    @Override
    public boolean areLinked() {
        return false;
    }

    @Override
    public boolean isHomeOf(String user) {
        return true;
    }

    @Override
    public void forward(Region.OutgoingForward outgoing) {
        throw new AssertionError("this node has no siblings");
    }

    @Override
    public void serveWith(Consumer<Region.IncomingForward> home) {}
}
