package dev.likewise.simulations.sim;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.Erasure.ErasureKind;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.feature.transfer.Importer;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Users who like, comment, reply, edit and report, and an operator who imports an old dump and erases some of these
 * users and their posts. The ids are not those of {@link Workload}, whose invariants do not expect erasures.
 *
 * <p>An id stops writing at a node once that node has the erasure request. Everything that it wrote elsewhere until
 * then must be erased, as must whatever other users have copied from it. Imports never stop.
 */
final class ErasureWorkload {
    private static final List<String> USERS = List.of("e0", "e1", "e2", "e3");
    private static final List<String> POSTS = List.of("q0", "q1");
    private static final int ACTIONS = 60;
    private static final int REQUESTS_MAX = 3;
    private static final int COMMENTS_IN_USE = 4;

    /** The date of the imported lines, which is before any clock of a schedule: 2020-01-02. */
    private static final long DUMPED_MICROS = 1_577_923_200_000_000L;

    private enum Action {
        LIKE,
        COMMENT,
        REPLY,
        EDIT,
        REPORT,
        IMPORT
    }

    private static final List<Action> ACTION_MIX = List.of(
            Action.LIKE,
            Action.LIKE,
            Action.COMMENT,
            Action.REPLY,
            Action.REPLY,
            Action.REPLY,
            Action.EDIT,
            Action.REPORT,
            Action.IMPORT);

    private final World world;
    private final List<RegisterKey> comments = new ArrayList<>();

    ErasureWorkload(World world) {
        this.world = world;
    }

    /** Schedules all actions and requests within the fault phase. */
    void start(SeededRandom random) {
        for (int i = 0; i < ACTIONS; i++) {
            atRandomNode(random, node -> act(random, node));
        }
        for (int left = random.between(1, REQUESTS_MAX); left > 0; left--) {
            Erasure erasure = random.chance(70)
                    ? new Erasure(ErasureKind.USER, random.pick(USERS))
                    : new Erasure(ErasureKind.POST, random.pick(POSTS));
            atRandomNode(random, node -> node.process().eraser.request(erasure));
        }
    }

    /** Skips a node that has bootstrapped alone. It is a separate cluster, which is a known limitation. */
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
        String user = random.pick(USERS);
        String post = random.pick(POSTS);
        Action action = comments.isEmpty() ? Action.COMMENT : random.pick(ACTION_MIX);
        RegisterKey recent = comments.isEmpty()
                ? null
                : comments.get(Math.max(0, comments.size() - random.between(1, COMMENTS_IN_USE)));
        switch (action) {
            case LIKE -> like(node, post, user);
            case COMMENT -> comment(node, post, user);
            case REPLY -> reply(node, recent, user);
            case EDIT -> edit(node, recent);
            case REPORT -> report(node, recent, user);
            case IMPORT -> importDump(node, post, user);
        }
    }

    void like(SimNode node, String post, String user) {
        write(node, post, user, List.of(put(RegisterKey.like(post, user), Body.NONE)));
    }

    RegisterKey comment(SimNode node, String post, String user) {
        return add(node, post, Subject.comments(post), user, "");
    }

    /** Replies if the node shows the parent. As in the API, a reply to a reply mentions the parent's author. */
    Optional<RegisterKey> reply(SimNode node, RegisterKey parent, String user) {
        boolean isNested = parent.subject().relation() == Relation.REPLY;
        Subject thread = isNested ? parent.subject() : Subject.replies(parent.element());
        return shown(node, parent)
                .map(comment -> add(node, postOf(parent), thread, user, isNested ? comment.author() : ""));
    }

    /** Edits a comment, which rewrites its mention too. */
    void edit(SimNode node, RegisterKey key) {
        shown(node, key)
                .ifPresent(comment -> write(
                        node,
                        postOf(key),
                        comment.author(),
                        List.of(change(key, Comment.edit(comment.author(), "edited", CommentStatus.VISIBLE)))));
    }

    /** Reports a comment, which copies its author and text. */
    void report(SimNode node, RegisterKey key, String user) {
        shown(node, key).ifPresent(comment -> {
            ReportedText copy = new ReportedText(comment.author(), comment.text());
            write(
                    node,
                    postOf(key),
                    user,
                    List.of(
                            put(copy.key(key.element()), copy.body()),
                            put(new RegisterKey(Subject.reports(key.element()), user), Body.NONE)));
        });
    }

    /** Imports a like and a comment with the production {@link Importer}, like {@code likewise import --force}. */
    void importDump(SimNode node, String post, String user) {
        RegisterKey comment = nextComment(post, Subject.comments(post), DUMPED_MICROS);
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

    private RegisterKey add(SimNode node, String post, Subject under, String user, String mention) {
        RegisterKey key = nextComment(post, under, node.clock.wallMicros());
        Comment comment = new Comment(CommentStatus.VISIBLE, user, "text", mention, 0);
        write(
                node,
                post,
                user,
                List.of(
                        put(new RegisterKey(Subject.writtenBy(user), key.element()), Body.NONE),
                        change(key, comment.add(Comment.timeIn(key.element())))));
        return key;
    }

    private RegisterKey nextComment(String post, Subject under, long micros) {
        String id = new UUID(((micros / 1_000) << 16) | 0x7000, Long.MIN_VALUE | comments.size()).toString();
        RegisterKey key = new RegisterKey(under, id);
        comments.add(key);
        world.erasures.created(key, post);
        return key;
    }

    private String postOf(RegisterKey comment) {
        return world.erasures.postOf(comment.element());
    }

    /** Returns a comment unless it is deleted at this node, or the top-level comment of its thread is missing. */
    private Optional<Comment> shown(SimNode node, RegisterKey key) {
        RegisterKey top = key.subject().relation() == Relation.REPLY
                ? new RegisterKey(Subject.comments(postOf(key)), key.subject().id())
                : key;
        List<LwwRegister> found = node.process().reads().registers(List.of(key, top)).stream()
                .map(stored -> stored.register())
                .toList();
        return found.get(1).present() ? Comment.undeleted(found.get(0)) : Optional.empty();
    }

    private void write(SimNode node, String post, String user, List<PendingWrite> writes) {
        if (!world.erasures.knows(node, new Erasure(ErasureKind.USER, user))
                && !world.erasures.knows(node, new Erasure(ErasureKind.POST, post))) {
            writeInTurn(node.process(), writes.stream().map(List::of).toList());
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

    private static PendingWrite put(RegisterKey key, Body body) {
        return change(key, CountingRule.put(0, body));
    }

    private static PendingWrite change(RegisterKey key, RegisterMutator change) {
        return PendingWrite.of(key, change, TapRequest.Age.now());
    }
}
