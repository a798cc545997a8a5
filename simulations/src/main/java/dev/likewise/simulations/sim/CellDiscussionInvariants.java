package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.feature.comments.CommentResponse;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.service.Blocks;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The invariants of {@link CellDiscussions}. They know a comment's post from the request that wrote it, and so do not
 * depend on how keys are placed.
 */
final class CellDiscussionInvariants {
    /** A comment or reply, as its author has sent it. */
    record Posted(String id, String post, String author, Optional<Posted> parent) {
        boolean isReply() {
            return parent.isPresent();
        }

        Posted thread() {
            return parent.map(Posted::thread).orElse(this);
        }
    }

    /** What is compared of each comment that a viewer sees. */
    private record Shown(String id, Optional<String> author, Optional<String> mention, long likes, long replies) {}

    private final World world;
    private final SortedMap<String, Posted> sent = new TreeMap<>();
    private final List<Posted> acknowledgedComments = new ArrayList<>();
    private final SortedMap<String, String> authors = new TreeMap<>();
    private final SortedSet<RegisterKey> submitted = new TreeSet<>();
    private final Set<RegisterKey> acknowledged = new HashSet<>();
    private final Set<RegisterKey> settled = new HashSet<>();
    private final Set<Erasure> requested = new HashSet<>();

    /** The registers that were acknowledged before an erasure of them, which was then accepted. */
    private final Set<RegisterKey> erased = new HashSet<>();

    /** The model with one cell: the present registers of all cells together, as of their last convergence. */
    private final SortedMap<RegisterKey, LwwRegister> model = new TreeMap<>();

    CellDiscussionInvariants(World world) {
        this.world = world;
    }

    Set<String> posts() {
        return authors.keySet();
    }

    String authorOf(String post) {
        return authors.get(post);
    }

    List<Posted> acknowledgedComments() {
        return acknowledgedComments;
    }

    boolean isAcknowledged(RegisterKey key) {
        return acknowledged.contains(key);
    }

    /** Returns the comment that a register holds or is attached to, which is none for a block or an author. */
    private Optional<Posted> commentOf(RegisterKey key) {
        Subject subject = key.subject();
        return Optional.ofNullable(sent.get(subject.relation().holdsComments() ? key.element() : subject.localId()));
    }

    /** Returns the post or the blocker in whose cell a register belongs. */
    private String ownerOf(RegisterKey key) {
        return commentOf(key).map(Posted::post).orElse(key.subject().id());
    }

    // ---- writes and erasures ----

    void authored(String post, String author) {
        authors.put(post, author);
    }

    void sent(Posted comment) {
        sent.put(comment.id(), comment);
    }

    void submitted(RegisterKey key) {
        submitted.add(key);
        if (requested.stream().anyMatch(erasure -> removes(erasure, key))) {
            world.cells.invariants.mayBeRemoved(key);
        }
    }

    /** @param settledBefore what was {@link #settled} when the request began */
    void acknowledged(SimNode node, RegisterKey key, LwwRegister register, Set<RegisterKey> settledBefore) {
        world.trace.log(node.index, () -> "acknowledges " + EventTrace.key(key) + " " + EventTrace.register(register));
        if (!register.present()) {
            return;
        }
        acknowledged.add(key);
        world.cells.invariants.promise(key);
        if (key.subject().relation().holdsComments()) {
            world.counters.increment(Counter.COMMENT_CHANGES);
            Posted comment = sent.get(key.element());
            acknowledgedComments.add(comment);
            String user = comment.author();
            boolean isBlocked = isBlockedByAuthor(comment.post(), user, settledBefore)
                    || (!user.equals(authorOf(comment.post()))
                            && comment.parent()
                                    .filter(parent -> !parent.isReply()
                                            && holds(Blocks.key(parent.author(), user), settledBefore))
                                    .isPresent());
            require(
                    "no write treats a user as unblocked after the block has settled",
                    !isBlocked || register.kind() == CommentStatus.BLOCKED.kind(),
                    comment + " is " + CommentStatus.ofKind(register.kind()).label());
        }
    }

    /** Notes that an erasure is being requested, and returns the action that records it as accepted. */
    Runnable erasing(Erasure erasure) {
        requested.add(erasure);
        List<RegisterKey> keys =
                submitted.stream().filter(key -> removes(erasure, key)).toList();
        keys.forEach(world.cells.invariants::mayBeRemoved);
        List<RegisterKey> covered = keys.stream().filter(acknowledged::contains).toList();
        return () -> erased.addAll(covered);
    }

    /** A comment's text takes its reports with it, but not its likes or replies. */
    private boolean removes(Erasure erasure, RegisterKey key) {
        return erasure.id().equals(ownerOf(key))
                || erasure.id().equals(key.element())
                || (key.subject().relation() != Relation.COMMENT_LIKE
                        && commentOf(key).map(Posted::author).equals(Optional.of(erasure.id())));
    }

    // ---- blocks ----

    /** Returns the blocks and authors that have reached every node of their cell. */
    Set<RegisterKey> settled() {
        acknowledged.stream()
                .filter(key -> commentOf(key).isEmpty() && !settled.contains(key))
                .filter(key -> world.cells.invariants.isOnAllHolders(key, UserRange.positionOf(ownerOf(key))))
                .forEach(settled::add);
        return Set.copyOf(settled);
    }

    /** Returns whether a register had settled, and neither an erasure nor the operator can have removed it since. */
    private boolean holds(RegisterKey key, Set<RegisterKey> settledBefore) {
        return settledBefore.contains(key)
                && world.cells.invariants.isPromised(key)
                && !world.cells.invariants.isDisturbed();
    }

    private RegisterKey authorKey(String post) {
        return new RegisterKey(new Subject(Relation.AUTHOR, post), authorOf(post));
    }

    private boolean isBlockedByAuthor(String post, String user, Set<RegisterKey> settledBefore) {
        return holds(authorKey(post), settledBefore) && holds(Blocks.key(authorOf(post), user), settledBefore);
    }

    /** Checks a comment on a page that a gateway has returned, at any time. */
    void checkShown(CommentResponse shown, String viewer, Set<RegisterKey> settledBefore) {
        Stream.concat(shown.author().stream(), shown.mention().stream())
                .filter(user -> !user.equals(viewer))
                .forEach(user -> require(
                        "no page shows a user after the block has settled",
                        !isBlockedByAuthor(shown.post(), user, settledBefore)
                                && (viewer == null || !holds(Blocks.key(viewer, user), settledBefore)),
                        viewer + " sees " + user + " in " + shown.id() + " under " + shown.post()));
    }

    // ---- convergence ----

    /** Checks the stores of cells that have converged, and builds the model from them. */
    void checkConverged(CellMap map, Function<CellMap.Cell, List<SimNode>> nodesOf) {
        model.clear();
        for (CellMap.Cell cell : map.cells()) {
            nodesOf.apply(cell).forEach(node -> checkStore(cell, node));
        }
        for (RegisterKey key : submitted) {
            require(
                    "an acknowledged write to a discussion survives as long as a copy of it does",
                    !world.cells.invariants.isPromised(key)
                            || isIntact(key, model.getOrDefault(key, LwwRegister.NEVER)),
                    "no cell has " + EventTrace.key(key));
        }
    }

    private void checkStore(CellMap.Cell cell, SimNode node) {
        Map<Subject, Long> counts = new HashMap<>();
        for (KeyedRegister row : CellInvariants.registersIn(node.store())) {
            RegisterKey key = row.key();
            LwwRegister register = row.stored().register();
            if (!submitted.contains(key)) {
                continue;
            }
            String detail = node.id + " of cell " + cell.name() + " has " + EventTrace.key(key);
            require(
                    "a discussion lies wholly in its post's cell, and a block in its blocker's",
                    cell.range().contains(UserRange.positionOf(ownerOf(key))),
                    detail);
            require(
                    "an accepted erasure removes the earlier texts, likes, reports and blocks of its id from every cell",
                    !isIntact(key, register) || !isErased(key) || world.cells.invariants.isDisturbed(),
                    detail);
            if (register.present()) {
                model.put(key, register);
                counts.merge(key.subject(), 1L, Long::sum);
            }
        }
        submitted.stream().map(RegisterKey::subject).distinct().forEach(subject -> {
            long count = node.process().cell.count(subject);
            require(
                    "the counter entries of a discussion count its registers",
                    count == counts.getOrDefault(subject, 0L),
                    node.id + " counts " + count + " " + subject);
        });
    }

    private static boolean isIntact(RegisterKey key, LwwRegister register) {
        return key.subject().relation().holdsComments()
                ? Comment.undeleted(register).isPresent()
                : register.present();
    }

    /** The copy of an erased text must be gone even if it was made after the request. */
    private boolean isErased(RegisterKey key) {
        return erased.contains(key)
                || (key.subject().relation() == Relation.REPORTED_TEXT
                        && erased.stream()
                                .anyMatch(text ->
                                        text.element().equals(key.subject().localId())));
    }

    /** Compares all that a viewer has read under a post with what a single cell would show. */
    void checkModel(String post, String viewer, List<CommentResponse> read) {
        List<Shown> actual = read.stream()
                .map(shown -> new Shown(
                        shown.id(),
                        shown.author(),
                        shown.mention(),
                        shown.likes().orElse(0L),
                        shown.replies()))
                .sorted(Comparator.comparing(Shown::id))
                .toList();
        List<Shown> expected = new ModelView(post, viewer).shown();
        require(
                "a discussion read through a gateway equals the model with one cell",
                actual.equals(expected),
                viewer + " sees " + actual + " under " + post + " instead of " + expected);
    }

    /** Restates who sees what, for comments that are visible, blocked or deleted. */
    private final class ModelView {
        private final String post;
        private final String viewer;
        private final Map<Posted, CommentStatus> statuses = new HashMap<>();

        ModelView(String post, String viewer) {
            this.post = post;
            this.viewer = viewer;
            model.forEach((key, register) -> {
                if (key.subject().relation().holdsComments() && ownerOf(key).equals(post)) {
                    statuses.put(sent.get(key.element()), CommentStatus.ofKind(register.kind()));
                }
            });
        }

        List<Shown> shown() {
            return sent.values().stream()
                    .filter(comment -> isListed(comment) && isListed(comment.thread()))
                    .map(comment -> new Shown(
                            comment.id(),
                            Optional.of(comment).filter(this::hasText).map(Posted::author),
                            comment.parent()
                                    .filter(to -> hasText(comment) && to.isReply() && hasText(to) && !isHidden(to))
                                    .map(Posted::author),
                            hasText(comment) ? likes(comment) : 0,
                            replies(comment)))
                    .toList();
        }

        private boolean hasText(Posted comment) {
            return statuses.getOrDefault(comment, CommentStatus.DELETED) != CommentStatus.DELETED;
        }

        private boolean isCounted(Posted comment) {
            return statuses.get(comment) == CommentStatus.VISIBLE
                    || (hasText(comment) && comment.author().equals(viewer));
        }

        private boolean isListed(Posted comment) {
            return statuses.get(comment) == CommentStatus.DELETED
                    ? replies(comment) > 0
                    : isCounted(comment) && !isHidden(comment);
        }

        private boolean isHidden(Posted comment) {
            String user = comment.author();
            return !user.equals(viewer)
                    && ((viewer != null && model.containsKey(Blocks.key(viewer, user)))
                            || (model.containsKey(authorKey(post))
                                    && model.containsKey(Blocks.key(authorOf(post), user))));
        }

        private long replies(Posted comment) {
            return statuses.keySet().stream()
                    .filter(reply -> reply.isReply() && reply.thread().equals(comment) && isCounted(reply))
                    .count();
        }

        private long likes(Posted comment) {
            return model.keySet().stream()
                    .filter(key -> key.subject().relation() == Relation.COMMENT_LIKE
                            && commentOf(key).equals(Optional.of(comment)))
                    .count();
        }
    }

    private static void require(String invariant, boolean holds, String detail) {
        if (!holds) {
            throw new InvariantViolation(invariant, detail);
        }
    }
}
