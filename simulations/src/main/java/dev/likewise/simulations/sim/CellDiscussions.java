package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.comments.AuthorRules;
import dev.likewise.node.feature.comments.CommentResponse;
import dev.likewise.node.feature.comments.CommentWrites;
import dev.likewise.node.feature.comments.Discussion;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.service.Blocks;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.simulations.sim.CellDiscussionInvariants.Posted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Users who comment, reply, like, report, block and read through the gateways. The production {@link Discussion},
 * {@link CommentWrites} and {@link AuthorRules} decide what they see and write. A request is not retried, so it may
 * fail.
 */
final class CellDiscussions {
    /** {@link CellErasures} erases the first of these posts, and any of these users. */
    static final List<String> POSTS = List.of(CellErasures.POST.id(), "t0", "t1");

    static final List<String> USERS = List.of("e0", "e1", "e2", "e3", "e4", "e5");

    private static final int ACTIONS = 120;
    private static final int AUTHOR_ATTEMPTS = 3;

    /** So small that a few blocked comments fill a page, and the next attempt finds further blocks. */
    private static final int PAGE_SIZE = 2;

    private record Page(List<CommentResponse> comments, Optional<String> last) {}

    final CellDiscussionInvariants invariants;

    private final World world;
    private final AuthorRules rules = new AuthorRules();
    private long ids;

    CellDiscussions(World world) {
        this.world = world;
        this.invariants = new CellDiscussionInvariants(world);
    }

    /** Schedules all requests within the fault phase. */
    void start(SeededRandom random) {
        for (String post : POSTS) {
            String author = random.pick(USERS);
            for (int attempt = 0; attempt < AUTHOR_ATTEMPTS; attempt++) {
                world.time.afterMillis(
                        500L * attempt, () -> setAuthor(random.pick(world.cells.gateways), post, author));
            }
        }
        for (int i = 0; i < ACTIONS; i++) {
            world.time.afterMillis(random.between(0, world.plan.faultPhaseMillis()), () -> act(random));
        }
    }

    private void act(SeededRandom random) {
        SimGateway gateway = random.pick(world.cells.gateways);
        String user = random.pick(USERS);
        String post = random.pick(POSTS);
        List<Posted> comments = invariants.acknowledgedComments();
        switch (comments.isEmpty() ? 0 : random.weighted(List.of(15, 25, 12, 8, 10, 30))) {
            case 0 -> comment(gateway, post, user);
            case 1 -> reply(gateway, random.pick(comments), user);
            case 2 -> like(gateway, random.pick(comments), user);
            case 3 -> report(gateway, random.pick(comments), user);
            case 4 -> block(gateway, random.coin() ? invariants.authorOf(post) : random.pick(USERS), user);
            default -> {
                var unused = read(gateway, post, random.chance(20) ? null : user);
            }
        }
    }

    // ---- writes ----

    void setAuthor(SimGateway gateway, String post, String author) {
        invariants.authored(post, author);
        RegisterKey key = new RegisterKey(new Subject(Relation.AUTHOR, post), author);
        write(gateway, post, reader -> List.of(RegisterUpdate.set(key, true)));
    }

    void block(SimGateway gateway, String blocker, String user) {
        if (!blocker.equals(user)) {
            write(gateway, blocker, reader -> List.of(RegisterUpdate.set(Blocks.key(blocker, user), true)));
        }
    }

    Posted comment(SimGateway gateway, String post, String user) {
        return add(gateway, post, Optional.empty(), user);
    }

    Posted reply(SimGateway gateway, Posted parent, String user) {
        return add(gateway, parent.post(), Optional.of(parent), user);
    }

    private Posted add(SimGateway gateway, String post, Optional<Posted> parent, String user) {
        long millis = (Timeline.Clock.START_MICROS + world.time.now()) / 1_000;
        String id = new UUID((millis << 16) | 0x7000, Long.MIN_VALUE | ids++).toString();
        Posted posted = new Posted(id, post, user, parent);
        invariants.sent(posted);
        write(gateway, post, reader -> {
            Discussion discussion = new Discussion(reader, post, user, Session.EMPTY);
            Optional<CommentRow> row = parent.map(other -> require(discussion, other.id(), discussion::canSee));
            CommentWrites writes = new CommentWrites(discussion);
            RegisterKey key = writes.keyOf(id, row);
            String replyTo = parent.filter(Posted::isReply).map(Posted::id).orElse("");
            Comment.CommentStatus status = rules.statusOf(discussion, key, replyTo, id);
            return List.of(RegisterUpdate.change(
                    world.mutation.keyOfComment(key),
                    writes.add(id, row, new Comment(status, user, id, replyTo, 0))
                            .change()
                            .orElseThrow()));
        });
        return posted;
    }

    void like(SimGateway gateway, Posted comment, String user) {
        write(gateway, comment.post(), reader -> {
            Discussion discussion = new Discussion(reader, comment.post(), user, Session.EMPTY);
            CommentRow row = require(discussion, comment.id(), discussion::canSeeUndeleted);
            return List.of(RegisterUpdate.set(new RegisterKey(row.subjectIn(Relation.COMMENT_LIKE), user), true));
        });
    }

    void report(SimGateway gateway, Posted comment, String user) {
        write(gateway, comment.post(), reader -> {
            Discussion discussion = new Discussion(reader, comment.post(), user, Session.EMPTY);
            return new CommentWrites(discussion)
                    .report(require(discussion, comment.id(), discussion::canReport), "rude");
        });
    }

    private static CommentRow require(Discussion discussion, String id, Predicate<CommentRow> filter) {
        return discussion
                .find(id)
                .filter(filter)
                .orElseThrow(() -> new ServiceException(ErrorCode.NOT_FOUND, "no such comment"));
    }

    /** An acknowledged request is not repeated, so that nothing may return after its erasure. */
    private void write(SimGateway gateway, String owner, Function<RegisterReader, List<RegisterUpdate>> route) {
        Set<RegisterKey> settled = invariants.settled();
        var unused = new SimExchange<>(world, gateway, owner, route, Optional.of((process, writes) -> {
                    if (!invariants.isAcknowledged(writes.get(writes.size() - 1).key())) {
                        writeInTurn(process, writes, settled);
                    }
                }))
                .run();
    }

    private void writeInTurn(SimProcess process, List<RegisterUpdate> writes, Set<RegisterKey> settled) {
        RegisterUpdate write = writes.get(0);
        invariants.submitted(write.key());
        process.deliver(write.toWrite(TapRequest.Age.now())
                .onCompletion(
                        Runnable::run,
                        (result, durability) -> {
                            if (result.kind() != WriteResult.Kind.CHANGED
                                    && result.kind() != WriteResult.Kind.UNCHANGED) {
                                return;
                            }
                            invariants.acknowledged(process.node, write.key(), result.register(), settled);
                            if (writes.size() > 1) {
                                process.after(0, () -> writeInTurn(process, writes.subList(1, writes.size()), settled));
                            }
                        },
                        reason -> {}));
    }

    // ---- reads ----

    /** Reads every discussion as every user, and compares it with the model. The cells must have converged. */
    CompletableFuture<?> compareAllPages() {
        List<CompletableFuture<?>> reads = new ArrayList<>();
        for (String post : invariants.posts()) {
            Stream.concat(Stream.of((String) null), USERS.stream()).forEach(viewer -> {
                SimGateway gateway = world.cells.gateways.get(reads.size() % world.cells.gateways.size());
                reads.add(SimExchange.reportingBugs(
                        world,
                        read(gateway, post, viewer).thenAccept(shown -> invariants.checkModel(post, viewer, shown))));
            });
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Reads all pages of a post's comments, and of their replies.
     *
     * @param viewer {@code null} for an anonymous read
     */
    CompletableFuture<List<CommentResponse>> read(SimGateway gateway, String post, String viewer) {
        return pagesAfter(gateway, Subject.comments(post), viewer, "");
    }

    private CompletableFuture<List<CommentResponse>> pagesAfter(
            SimGateway gateway, Subject subject, String viewer, String after) {
        String post = subject.ownerId();
        Set<RegisterKey> settled = invariants.settled();
        Function<RegisterReader, Page> route = reader -> {
            Discussion discussion = new Discussion(reader, post, viewer, Session.EMPTY);
            if (subject.isOfComment()) {
                require(discussion, subject.localId(), discussion::canSee);
            }
            Discussion.Page page = discussion.page(subject, false, after, PAGE_SIZE, id -> false);
            return new Page(CommentResponse.of(discussion, page.rows()), page.last());
        };
        CompletableFuture<Page> first = new SimExchange<>(world, gateway, post, route, Optional.empty()).run();
        return SimExchange.reportingBugs(world, first.thenCompose(page -> {
            page.comments().forEach(shown -> invariants.checkShown(shown, viewer, settled));
            Stream<CompletableFuture<List<CommentResponse>>> replies = page.comments().stream()
                    .filter(shown -> shown.replies() > 0)
                    .map(shown -> pagesAfter(gateway, Subject.replies(post, shown.id()), viewer, ""));
            return Stream.concat(replies, page.last().map(last -> pagesAfter(gateway, subject, viewer, last)).stream())
                    .reduce(
                            CompletableFuture.completedFuture(page.comments()),
                            (some, more) -> some.thenCombine(
                                    more,
                                    (a, b) -> Stream.concat(a.stream(), b.stream())
                                            .toList()));
        }));
    }
}
