package dev.likewise.node.gateway;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.UserRange.Placed;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Receipts;
import dev.likewise.node.gateway.Parts.Part;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.LookCall;
import dev.likewise.replication.proto.MembersCall;
import dev.likewise.replication.proto.ReceiptEntry;
import dev.likewise.replication.proto.RowsCall;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.replication.wire.ReceiptEntries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The reads of a node, over cells: a count is the sum of the cells' parts, a register comes from its cell, and a list
 * is merged from the cells' lists. Where a node would wait for its disk, a gateway waits for the cells.
 */
final class RemoteReads implements Reads, Receipts {
    /** The first page of a list is kept like a count, if it is as short as the sample beside a count. */
    private static final int SAMPLE_ROWS = 3;

    private static final int SAMPLES_MAX = 10_000;

    private final Cells cells;
    private final Parts parts;
    private final Following following;
    private final AsyncCache<Subject, List<PresentMember>> samples;

    RemoteReads(Cells cells, Parts parts, Following following, long freshMillis) {
        this.cells = cells;
        this.parts = parts;
        this.following = following;
        this.samples = Caffeine.newBuilder()
                .maximumSize(SAMPLES_MAX)
                .expireAfterWrite(Duration.ofMillis(freshMillis))
                .buildAsync();
    }

    @Override
    public PnVector columns(Subject subject) {
        return Parts.sum(partsOf(subject));
    }

    private List<Part> partsOf(Subject subject) {
        List<Part> known = parts.inMemory(subject);
        return known == null ? Answers.awaitAsStore(parts.read(subject)) : known;
    }

    @Override
    public PnVector publishedColumns(Subject subject) {
        List<Part> known = parts.inMemory(subject);
        return known == null ? null : Parts.sum(known);
    }

    @Override
    public PnVector storedColumns(Subject subject) {
        return columns(subject);
    }

    @Override
    public void expect(List<String> posts, int... relations) {
        if (parts.keeps()) {
            List<Subject> subjects = new ArrayList<>();
            for (int relation : relations) {
                posts.forEach(post -> subjects.add(new Subject(relation, post)));
            }
            // The reads that follow wait for these calls, and handle their failures.
            parts.read(cells.map(), subjects, UserRange.NONE);
        }
    }

    @Override
    public void follow(Watched topic, String id, boolean begins) {
        following.follow(topic, id, begins);
    }

    @Override
    public void watch(CountWatch watch) {
        following.watch(watch);
    }

    @Override
    public List<StoredRegister> registers(List<RegisterKey> keys) {
        List<RegisterKey> asked = keys.stream().filter(key -> !isFlag(key)).toList();
        Map<RegisterKey, Register> found =
                asked.isEmpty() ? Map.of() : Answers.awaitAsStore(cells.byMap(map -> look(map, asked)));
        return keys.stream()
                .map(key -> stored(isFlag(key) ? partsOf(key.subject()).get(0).flag() : found.get(key)))
                .toList();
    }

    @Override
    public List<StoredRegister> registersInMemory(List<RegisterKey> keys) {
        List<StoredRegister> found = new ArrayList<>();
        for (RegisterKey key : keys) {
            List<Part> known = isFlag(key) ? parts.inMemory(key.subject()) : null;
            found.add(known == null ? null : stored(known.get(0).flag()));
        }
        return found;
    }

    private static boolean isFlag(RegisterKey key) {
        return Relation.isFlag(key.subject().relation());
    }

    /** Only a replica needs the place of a tombstone in its log. */
    private static StoredRegister stored(Register register) {
        return StoredRegister.of(register, 1);
    }

    private CompletableFuture<Map<RegisterKey, Register>> look(CellMap map, List<RegisterKey> keys) {
        Map<Cell, List<RegisterKey>> byCell = new HashMap<>();
        keys.forEach(key -> byCell.computeIfAbsent(map.cellOf(UserRange.positionOf(key)), first -> new ArrayList<>())
                .add(key));
        Map<RegisterKey, Register> found = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        byCell.forEach((cell, some) -> calls.add(look(cell, some).thenAccept(reply -> {
            for (int i = 0; i < some.size(); i++) {
                found.put(some.get(i), CellFrames.register(reply.getRegisters(i)));
            }
        })));
        return Answers.all(calls).thenApply(done -> found);
    }

    /**
     * Reads a user's registers, and with them this cell's parts of their counts and the user's own setting. So users
     * see their taps counted at once, whichever gateway has taken them.
     */
    private CompletableFuture<CallReply> look(Cell cell, List<RegisterKey> keys) {
        LookCall.Builder look = LookCall.newBuilder();
        Set<Subject> subjects = new LinkedHashSet<>();
        String user = null;
        for (RegisterKey key : keys) {
            look.addKeys(CellFrames.bytes(key));
            if (UserRange.placed(key.subject()) == Placed.BY_MEMBER && !key.isBase()) {
                user = key.member();
                subjects.add(key.subject());
                subjects.add(RegisterKey.hideAllCounts(user).subject());
            }
        }
        subjects.forEach(subject -> look.addSubjects(CellFrames.name(subject)));
        return cells.ask(cell, user, Call.newBuilder().setLook(look).build()).thenApply(replied -> {
            parts.keep(replied);
            return replied.reply();
        });
    }

    @Override
    public List<PresentMember> members(Subject subject, String after, int max) {
        if (!after.isEmpty() || max != SAMPLE_ROWS || !parts.keeps()) {
            return Answers.awaitAsStore(members(subject, after, max, false));
        }
        // Caffeine logs each future that fails. So a failure is kept as "no value", and the caller asks once more.
        List<PresentMember> sample = samples.get(
                        subject,
                        (first, unused) -> members(subject, after, max, false).exceptionally(failure -> null))
                .join();
        return sample == null ? sampleOfCellsThatServe(subject) : sample;
    }

    /** A count is shown while a cell is away, if its last part is known. The sample must not stop that. */
    private List<PresentMember> sampleOfCellsThatServe(Subject subject) {
        return Answers.awaitAsStore(members(subject, "", SAMPLE_ROWS, false, cell -> cells.nearest(cell) != null));
    }

    /** Forgets the sample of a subject, if a write of this register may have changed it. */
    void written(RegisterKey key) {
        CompletableFuture<List<PresentMember>> kept = samples.getIfPresent(key.subject());
        List<PresentMember> sample = kept == null ? null : kept.getNow(null);
        if (kept != null
                && (sample == null
                        || sample.size() < SAMPLE_ROWS
                        || Ids.UTF8_ORDER.compare(
                                        key.member(),
                                        sample.get(SAMPLE_ROWS - 1).member())
                                <= 0)) {
            samples.asMap().remove(key.subject(), kept);
        }
    }

    @Override
    public List<PresentMember> membersBefore(Subject subject, String before, int max) {
        return Answers.awaitAsStore(members(subject, before, max, true));
    }

    private CompletableFuture<List<PresentMember>> members(Subject subject, String after, int max, boolean backwards) {
        return members(subject, after, max, backwards, cell -> true);
    }

    private CompletableFuture<List<PresentMember>> members(
            Subject subject, String after, int max, boolean backwards, Predicate<Cell> asked) {
        Call call = Call.newBuilder()
                .setMembers(MembersCall.newBuilder()
                        .setSubject(CellFrames.name(subject))
                        .setAfter(after)
                        .setMax(max)
                        .setBackwards(backwards))
                .build();
        return merged(
                cell -> cell.range().hasPartOf(subject) && asked.test(cell),
                UserRange.placed(subject) == Placed.BY_SUBJECT ? subject.id() : null,
                call,
                reply -> IntStream.range(0, reply.getMembersCount())
                        .mapToObj(i ->
                                new PresentMember(reply.getMembers(i), CellFrames.register(reply.getRegisters(i)))),
                Comparator.comparing(PresentMember::member, backwards ? Ids.UTF8_ORDER.reversed() : Ids.UTF8_ORDER),
                max);
    }

    @Override
    public List<MemberRow> rowsOf(String member, int relation, Optional<MemberRow> after, int max) {
        RowsCall.Builder rows =
                RowsCall.newBuilder().setMember(member).setRelation(relation).setMax(max);
        after.map(CellFrames::row).ifPresent(rows::setAfter);
        long position = UserRange.positionOf(new RegisterKey(new Subject(relation, member), member));
        // Likes of comments are in the first cell. No list shows them, but an account adopts them from a visitor.
        boolean alsoFirst = relation == Relation.LIKE && member.startsWith(Relation.VISITOR_PREFIX);
        return Answers.awaitAsStore(merged(
                cell -> cell.range().has(position) || (alsoFirst && cell.range().has(0)),
                member,
                Call.newBuilder().setRows(rows).build(),
                reply -> reply.getRowsList().stream().map(row -> CellFrames.row(member, row)),
                MemberRow::compareTo,
                max));
    }

    /** The first rows of all the lists of some cells. */
    private <T> CompletableFuture<List<T>> merged(
            Predicate<Cell> asked,
            String user,
            Call call,
            Function<CallReply, Stream<T>> rows,
            Comparator<T> order,
            int max) {
        return cells.byMap(map -> Answers.all(map.cells().stream()
                        .filter(asked)
                        .map(cell -> cells.ask(cell, user, call))
                        .toList()))
                .thenApply(replies -> replies.stream()
                        .flatMap(replied -> rows.apply(replied.reply()))
                        .sorted(order)
                        .limit(max)
                        .toList());
    }

    @Override
    public List<KeyedRegister> registersOf(int shard, Optional<RegisterKey> after, int max) {
        throw new IllegalStateException("invariant broken: a gateway has no shards");
    }

    @Override
    public Optional<Receipt> find(String user, ReceiptKey key) {
        Call call = Call.newBuilder()
                .setReceipt(ReceiptEntry.newBuilder()
                        .setUser(user)
                        .setKeyHigh(key.high())
                        .setKeyLow(key.low()))
                .build();
        CallReply reply = Answers.awaitAsStore(
                        cells.byMap(map -> cells.ask(map.cellOf(UserRange.positionOf(user)), user, call)))
                .reply();
        return reply.hasReceipt() ? Optional.of(ReceiptEntries.receipt(reply.getReceipt())) : Optional.empty();
    }
}
