package dev.likewise.simulations.sim;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.comments.CommentText;
import dev.likewise.node.feature.comments.CommentWrites;
import dev.likewise.node.feature.comments.Discussion;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.Importer;
import dev.likewise.node.service.Ban;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.simulations.sim.Counters.Counter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Users who like, follow, share, comment, reply, edit, delete, pin and report, moderators who give verdicts and ban them, and an operator who imports
 * an old dump and erases some of these users and their posts. The production {@link CommentWrites} decides what they
 * write. The ids are not those of {@link Workload}, whose invariants do not expect erasures.
 *
 * <p>An id stops writing at a node once that node has the erasure request. Everything that it wrote elsewhere until
 * then must be erased, as must whatever other users have copied from it. Imports never stop.
 */
final class FeatureWorkload {
    static final Relation FOLLOWS = Relation.named("follows", Relation.IdType.USER);

    private static final Relation SHARES = Relation.named("shares", Relation.IdType.POST);
    private static final List<String> USERS = List.of("e0", "e1", "e2", "e3");
    private static final List<String> POSTS = List.of("q0", "q1");
    private static final String MODERATOR = "moderator";
    private static final int HELD_PERCENT = 25;
    private static final int BANNED_PERCENT = 60;
    private static final int BAN_MILLIS_MAX = 60_000;
    private static final int ACTIONS = 100;
    private static final int ADDED_PERCENT = 70;
    private static final int REQUESTS_MAX = 3;
    private static final int COMMENTS_IN_USE = 4;

    /** The date of the imported lines, which is before any clock of a schedule: 2020-01-02. */
    private static final long DUMPED_MICROS = 1_577_923_200_000_000L;

    private enum Action {
        LIKE,
        FOLLOW,
        SHARE,
        COMMENT,
        REPLY,
        EDIT,
        REPORT,
        VERDICT,
        PIN,
        BAN,
        IMPORT
    }

    private static final List<Action> ACTION_MIX = List.of(
            Action.LIKE,
            Action.LIKE,
            Action.FOLLOW,
            Action.FOLLOW,
            Action.SHARE,
            Action.COMMENT,
            Action.REPLY,
            Action.REPLY,
            Action.REPLY,
            Action.EDIT,
            Action.REPORT,
            Action.VERDICT,
            Action.VERDICT,
            Action.PIN,
            Action.BAN,
            Action.IMPORT);

    private final World world;
    private final List<RegisterKey> comments = new ArrayList<>();

    FeatureWorkload(World world) {
        this.world = world;
    }

    /** Schedules all actions and requests within the fault phase. */
    void start(SeededRandom random) {
        for (int i = 0; i < ACTIONS; i++) {
            atRandomNode(random, node -> act(random, node));
        }
        for (int left = random.between(1, REQUESTS_MAX); left > 0; left--) {
            Erasure erasure = random.chance(70)
                    ? new Erasure(Erasure.Kind.USER, random.pick(USERS))
                    : new Erasure(Erasure.Kind.POST, random.pick(POSTS));
            atRandomNode(random, node -> node.process().eraser.request(erasure));
        }
    }

    /** Skips a node that has founded a cluster of its own after it lost its disk. */
    private void atRandomNode(SeededRandom random, Consumer<SimNode> action) {
        world.time.afterMillis(random.between(0, world.plan.faultPhaseMillis() - 1), () -> {
            List<SimNode> serving = world.nodes.stream()
                    .filter(node -> node.process() != null && node.process().servesFeatures() && !node.isAlone())
                    .toList();
            if (!serving.isEmpty()) {
                action.accept(random.pick(serving));
            }
        });
    }

    private void act(SeededRandom random, SimNode node) {
        world.discussions.check(node, false);
        String user = random.pick(USERS);
        String post = random.pick(POSTS);
        Action action = comments.isEmpty() ? Action.COMMENT : random.pick(ACTION_MIX);
        RegisterKey recent = comments.isEmpty()
                ? null
                : comments.get(Math.max(0, comments.size() - random.between(1, COMMENTS_IN_USE)));
        CommentStatus admitted = random.chance(HELD_PERCENT)
                ? random.pick(List.of(CommentStatus.PENDING, CommentStatus.FILTERED))
                : CommentStatus.VISIBLE;
        switch (action) {
            case LIKE -> like(node, post, user);
            case FOLLOW -> relate(node, new Subject(FOLLOWS, random.pick(USERS)), user, random.chance(ADDED_PERCENT));
            case SHARE -> relate(node, new Subject(SHARES, post), user, random.chance(ADDED_PERCENT));
            case COMMENT -> comment(node, post, user, admitted);
            case REPLY -> reply(node, recent, user, admitted);
            case EDIT -> edit(node, recent, admitted);
            case REPORT -> report(node, recent, user);
            case VERDICT -> {
                CommentStatus status = random.pick(List.of(CommentStatus.values()));
                if (status == CommentStatus.DELETED && comments.indexOf(recent) % 2 == 0) {
                    delete(node, recent);
                } else {
                    moderate(node, recent, status);
                }
            }
            case PIN -> pin(node, recent);
            case BAN -> {
                if (random.chance(BANNED_PERCENT)) {
                    ban(
                            node,
                            user,
                            Optional.of(
                                    DiscussionInvariants.timeAt(node).plusMillis(random.between(1, BAN_MILLIS_MAX))));
                } else {
                    lift(node, user);
                }
            }
            case IMPORT -> importDump(node, post, user);
        }
    }

    void like(SimNode node, String post, String user) {
        write(node, post, user, List.of(RegisterUpdate.put(RegisterKey.like(post, user), Body.NONE)));
    }

    /** Adds a user to a subject of a named relation, or removes them. */
    void relate(SimNode node, Subject subject, String user, boolean present) {
        RegisterKey key = new RegisterKey(subject, user);
        if (Erasure.namedBy(key).stream().noneMatch(erasure -> world.erasures.knows(node, erasure))) {
            writeInTurn(
                    node.process(),
                    List.of(List.of(RegisterUpdate.set(key, present).toWrite(TapRequest.Age.now()))));
        }
    }

    RegisterKey comment(SimNode node, String post, String user, CommentStatus status) {
        return add(node, post, Optional.empty(), user, status);
    }

    /** Replies if the node has the parent. */
    Optional<RegisterKey> reply(SimNode node, RegisterKey parent, String user, CommentStatus status) {
        return undeleted(node, parent).map(row -> add(node, postOf(parent), Optional.of(row), user, status));
    }

    void edit(SimNode node, RegisterKey key, CommentStatus status) {
        undeleted(node, key).ifPresent(row -> {
            String author = row.comment().author();
            world.discussions.admitted(key, status);
            write(
                    node,
                    postOf(key),
                    author,
                    List.of(writesOf(node, postOf(key), author)
                            .edit(row, CommentText.comment(status, author, "edited", ""))));
        });
    }

    /** Reports a comment, which copies its author and text. */
    void report(SimNode node, RegisterKey key, String user) {
        undeleted(node, key).ifPresent(row -> {
            world.discussions.reported(row);
            write(node, postOf(key), user, writesOf(node, postOf(key), user).report(row, "rude"));
        });
    }

    /** Gives a verdict, which may be a deletion. That one also closes the reports of a deleted comment. */
    void moderate(SimNode node, RegisterKey key, CommentStatus status) {
        find(node, key)
                .filter(row -> status == CommentStatus.DELETED || row.comment().status() != CommentStatus.DELETED)
                .ifPresent(row -> {
                    List<RegisterUpdate> writes = new ArrayList<>();
                    writes.add(RegisterUpdate.change(
                            key,
                            status == CommentStatus.DELETED
                                    ? Comment.delete()
                                    : Comment.moderate(status, row.comment().version())));
                    CommentWrites planner = writesOf(node, postOf(key), MODERATOR);
                    writes.addAll(planner.afterVerdict(row, status, planner.reportedVersions(row)));
                    world.discussions.moderated(key, status);
                    write(node, postOf(key), MODERATOR, writes);
                });
    }

    /** Deletes a comment as its author. */
    void delete(SimNode node, RegisterKey key) {
        undeleted(node, key).ifPresent(row -> {
            String author = row.comment().author();
            List<RegisterUpdate> writes = new ArrayList<>(List.of(RegisterUpdate.change(key, Comment.delete())));
            CommentWrites planner = writesOf(node, postOf(key), author);
            List<String> closed = world.mutation.deletionClosesReports() ? planner.reportedVersions(row) : List.of();
            writes.addAll(planner.afterVerdict(row, CommentStatus.DELETED, closed));
            write(node, postOf(key), author, writes);
        });
    }

    /** Pins a comment if it is a visible top-level comment at this node. */
    void pin(SimNode node, RegisterKey key) {
        undeleted(node, key)
                .filter(row -> key.subject().relation() == Relation.COMMENT
                        && row.comment().status() == CommentStatus.VISIBLE)
                .ifPresent(row -> write(
                        node,
                        postOf(key),
                        MODERATOR,
                        writesOf(node, postOf(key), MODERATOR).pin(row.id())));
    }

    /** Bans a user. A ban only stops requests, so the user goes on writing, as in a region that it has not reached. */
    void ban(SimNode node, String user, Optional<Instant> until) {
        decide(node, user, RegisterUpdate.put(Ban.key(user), world.mutation.ban(new Ban(until).toBody())));
    }

    void lift(SimNode node, String user) {
        decide(node, user, RegisterUpdate.set(Ban.key(user), false));
    }

    private void decide(SimNode node, String user, RegisterUpdate decision) {
        if (!world.erasures.knows(node, new Erasure(Erasure.Kind.USER, user))) {
            world.discussions.decided(user);
            writeInTurn(node.process(), List.of(List.of(decision.toWrite(TapRequest.Age.now()))));
        }
    }

    /** Imports a like and a comment with the production {@link Importer}, like {@code likewise import --force}. */
    void importDump(SimNode node, String post, String user) {
        RegisterKey comment = created(post, new RegisterKey(Subject.comments(post), nextId(DUMPED_MICROS)));
        List<DumpLine> lines = List.of(
                new DumpLine(post, user, DUMPED_MICROS, DumpLine.NO_BASE, ""),
                new DumpLine(
                        post,
                        user,
                        DUMPED_MICROS,
                        DumpLine.NO_BASE,
                        "comment",
                        0,
                        comment.element(),
                        "{\"text\":\"old\"}"));
        SimProcess process = node.process();
        Importer importer = new Importer(
                lines, HybridTimestamp.MAX_MICROS, process.reads(), process::views, node.clock.wallMicros() / 1_000);
        world.counters.increment(Counter.IMPORTS);
        writeInTurn(
                process,
                importer.batches().stream()
                        .map(batch -> batch.stream().map(PendingWrite::of).toList())
                        .toList());
    }

    private RegisterKey add(SimNode node, String post, Optional<CommentRow> parent, String user, CommentStatus status) {
        CommentWrites writes = writesOf(node, post, user);
        RegisterKey key = created(post, writes.keyOf(nextId(node.clock.wallMicros()), parent));
        world.discussions.admitted(key, status);
        parent.ifPresent(row -> world.discussions.replied(key, row));
        write(
                node,
                post,
                user,
                List.of(writes.add(
                        key.element(),
                        parent,
                        CommentText.comment(status, user, "text", CommentWrites.replyTo(parent)))));
        return key;
    }

    private String nextId(long micros) {
        return new UUID(((micros / 1_000) << 16) | 0x7000, Long.MIN_VALUE | comments.size()).toString();
    }

    private RegisterKey created(String post, RegisterKey comment) {
        comments.add(comment);
        world.discussions.created(comment, post);
        return comment;
    }

    private String postOf(RegisterKey comment) {
        return world.discussions.postOf(comment.element());
    }

    private static CommentWrites writesOf(SimNode node, String post, String user) {
        return new CommentWrites(new Discussion(node.process().reader(), post, user, Session.EMPTY));
    }

    /** Returns a comment unless it is deleted at this node, or the top-level comment of its thread is missing. */
    private Optional<CommentRow> undeleted(SimNode node, RegisterKey key) {
        return find(node, key).filter(row -> row.comment().status() != CommentStatus.DELETED);
    }

    private Optional<CommentRow> find(SimNode node, RegisterKey key) {
        return new Discussion(node.process().reader(), postOf(key), null, Session.EMPTY).find(key.element());
    }

    private void write(SimNode node, String post, String user, List<RegisterUpdate> writes) {
        if (!world.erasures.knows(node, new Erasure(Erasure.Kind.USER, user))
                && !world.erasures.knows(node, new Erasure(Erasure.Kind.POST, post))) {
            writeInTurn(
                    node.process(),
                    writes.stream()
                            .map(write -> List.of(write.toWrite(TapRequest.Age.now())))
                            .toList());
        }
    }

    /** Submits each batch when the one before it is durable. */
    private static void writeInTurn(SimProcess process, List<List<PendingWrite>> batches) {
        if (!batches.isEmpty()) {
            process.write(batches.get(0), succeeded -> {
                if (succeeded) {
                    writeInTurn(process, batches.subList(1, batches.size()));
                }
            });
        }
    }
}
