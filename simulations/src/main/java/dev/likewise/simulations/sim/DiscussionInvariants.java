package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.node.api.Session;
import dev.likewise.node.feature.comments.Discussion;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.feature.comments.ReviewList;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.service.Ban;
import dev.likewise.node.service.RegisterReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The invariants of everything that depends on a comment: its place in the moderators' lists, its pin, and the mention
 * of its author in the replies to it. They hold before convergence too.
 *
 * <p>What the production code shows is compared with the registers and with what {@link FeatureWorkload} has written.
 */
final class DiscussionInvariants {
    private final World world;

    /** For each comment id, its key and its post. */
    private final Map<String, RegisterKey> keys = new LinkedHashMap<>();

    private final Map<String, String> posts = new HashMap<>();

    /** For each reply to a reply, its parent as its author saw it. */
    private final Map<RegisterKey, CommentRow> parents = new HashMap<>();

    private final Set<RegisterKey> filteredOnAdmission = new HashSet<>();
    private final Set<RegisterKey> filteredByVerdict = new HashSet<>();

    /** For each comment, the texts that were reported. */
    private final Map<RegisterKey, Set<ReportedText>> reported = new HashMap<>();

    private final Set<RegisterKey> moderated = new HashSet<>();

    private final Set<String> bannedOrLifted = new TreeSet<>();

    DiscussionInvariants(World world) {
        this.world = world;
    }

    void created(RegisterKey comment, String post) {
        keys.put(comment.element(), comment);
        posts.put(comment.element(), post);
    }

    /** Records the status with which a new or edited text was submitted. */
    void admitted(RegisterKey comment, CommentStatus status) {
        if (status == CommentStatus.FILTERED) {
            filteredOnAdmission.add(comment);
        }
    }

    void reported(CommentRow row) {
        reported.computeIfAbsent(row.key(), first -> new HashSet<>())
                .add(new ReportedText(row.comment().author(), row.comment().text()));
    }

    void moderated(RegisterKey comment, CommentStatus status) {
        moderated.add(comment);
        if (status == CommentStatus.FILTERED) {
            filteredByVerdict.add(comment);
        }
    }

    void decided(String user) {
        bannedOrLifted.add(user);
    }

    static Instant timeAt(SimNode node) {
        return Instant.ofEpochMilli(node.clock.wallMicros() / 1_000);
    }

    static Optional<Ban> banAt(SimNode node, String user, Instant time) {
        return Ban.inEffect(node.process().reader().register(Ban.key(user)), time);
    }

    /** Checks the bans of converged members. */
    void checkBans(List<SimNode> members) {
        for (String user : bannedOrLifted) {
            Optional<Ban> first = banAt(members.get(0), user, Instant.EPOCH);
            members.forEach(node -> require(
                    banAt(node, user, Instant.EPOCH).equals(first),
                    "all members enforce the same ban, with the same end",
                    node,
                    Ban.key(user)));
        }
    }

    void replied(RegisterKey reply, CommentRow parent) {
        if (parent.key().subject().relation() == Relation.REPLY) {
            parents.put(reply, parent);
        }
    }

    /** Returns {@code null} for a comment that {@link FeatureWorkload} has not written, as does {@link #postOf}. */
    RegisterKey keyOf(String comment) {
        return keys.get(comment);
    }

    String postOf(String comment) {
        return posts.get(comment);
    }

    /** Returns the ids in a node's moderation queue. */
    List<String> queueAt(SimNode node) {
        return idsIn(ReviewList.queue(node.process().reader()));
    }

    private static List<String> idsIn(ReviewList list) {
        List<String> ids = new ArrayList<>();
        var unused = list.scan(Optional.empty(), (position, discussion, row) -> ids.add(row.id()));
        return ids;
    }

    /**
     * Checks what a running node shows.
     *
     * @param converged if false, a pin may be missing, because a node finds pins through their counter, which can lag
     */
    void check(SimNode node, boolean converged) {
        if (keys.isEmpty()) {
            return;
        }
        RegisterReader reader = node.process().reader();
        List<String> queue = queueAt(node);
        List<String> recent = idsIn(ReviewList.recent(reader));
        keys.forEach((id, key) -> {
            Discussion discussion = new Discussion(reader, posts.get(id), null, Session.EMPTY);
            Optional<CommentRow> row = discussion.find(id);
            boolean hasPin = reader.register(RegisterKey.pin(posts.get(id), id)).present();
            boolean pinned = world.mutation.isPinned(discussion.pins().contains(id), hasPin);
            boolean counts = hasPin
                    && row.filter(found -> found.comment().status() == CommentStatus.VISIBLE)
                            .isPresent();
            require(
                    pinned == counts || (counts && !converged),
                    "a pin counts exactly while its comment is visible",
                    node,
                    key);
            checkReportedTexts(node, reader, key);
            row.ifPresent(found -> {
                checkQueue(node, reader, found, queue.contains(id));
                require(
                        Collections.frequency(recent, id)
                                == (found.comment().status() == CommentStatus.DELETED ? 0 : 1),
                        "the list of recent comments has each undeleted comment once",
                        node,
                        key);
                checkMention(node, reader, found, discussion.mention(found));
            });
        });
    }

    /** A comment that was filtered both on admission and by a verdict may or may not be waiting. */
    private void checkQueue(SimNode node, RegisterReader reader, CommentRow row, boolean queued) {
        CommentStatus status = row.comment().status();
        boolean filtered = status == CommentStatus.FILTERED;
        boolean certain = status == CommentStatus.PENDING
                || hasOpenReport(reader, row)
                || (filtered && !filteredByVerdict.contains(row.key()));
        boolean possible = certain || (filtered && filteredOnAdmission.contains(row.key()));
        require(queued || !certain, "a held or reported comment is in the moderation queue", node, row.key());
        require(possible || !queued, "only a held or reported comment is in the moderation queue", node, row.key());
    }

    private static boolean hasOpenReport(RegisterReader reader, CommentRow row) {
        return (row.comment().status() == CommentStatus.DELETED
                        || !reader.elementsAfter(row.subjectIn(Relation.REPORT), "", 1)
                                .isEmpty())
                && !reader.elementsAfter(row.subjectIn(Relation.REPORTED_TEXT), "", 1)
                        .isEmpty();
    }

    private void checkReportedTexts(SimNode node, RegisterReader reader, RegisterKey comment) {
        for (ReportedText text : reported.getOrDefault(comment, Set.of())) {
            LwwRegister copy = reader.register(text.key(postOf(comment.element()), comment.element()));
            require(
                    copy.present()
                            || copy.isNever()
                            || moderated.contains(comment)
                            || world.erasures.isRequested(new Erasure(Erasure.Kind.USER, text.author()))
                            || world.erasures.isRequested(new Erasure(Erasure.Kind.POST, postOf(comment.element()))),
                    "only a moderator or an erasure removes a reported text",
                    node,
                    comment);
        }
    }

    private void checkMention(SimNode node, RegisterReader reader, CommentRow row, Optional<String> shown) {
        Optional<CommentRow> parent = Optional.ofNullable(parents.get(row.key()))
                .filter(any -> row.comment().status() != CommentStatus.DELETED);
        Optional<String> expected = parent.flatMap(seen -> Comment.undeleted(reader.register(seen.key())))
                .map(Comment::author);
        require(
                world.mutation
                        .mention(shown, parent.map(seen -> seen.comment().author()))
                        .equals(expected),
                "a reply mentions its parent's author exactly until the parent is deleted",
                node,
                row.key());
    }

    private void require(boolean holds, String invariant, SimNode node, RegisterKey comment) {
        if (!holds) {
            throw new InvariantViolation(invariant, node, world.shardOf(comment), EventTrace.key(comment));
        }
    }
}
