package dev.likewise.node.feature.transfer;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.http.auth.VisitorTokens;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.service.Ban;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Describes the registers that are about one user, for that user to read. They are the registers that the user's erasure
 * must remove, and their fields follow from the {@link Relation} schema, so a new relation needs no change here.
 *
 * <p>A record has what the user has written, and of other people's writes only what the API would show that user (ADR
 * 0062). May block on disk reads.
 */
record UserRecords(String user, SharedServices shared) {
    /**
     * One register.
     *
     * @param target whom the user has followed or blocked, for example
     * @param by who has added the user to a public list, such as a follower
     * @param active false if it has been removed, as by an unlike
     * @param value the body as JSON, or {@code null}
     */
    @JsonInclude(NON_ABSENT)
    record UserRecord(
            String type,
            Optional<String> post,
            Optional<String> comment,
            Optional<String> target,
            Optional<String> by,
            Optional<String> visitor,
            Optional<String> reaction,
            boolean active,
            Optional<Instant> createdAt,
            Optional<Instant> changedAt,
            @JsonRawValue String value) {}

    /** Whether a register is about the user. An erasure keeps the adoptions, which have only a hash of the account. */
    boolean concerns(RegisterKey key, LwwRegister register) {
        return Erasure.namedBy(key, register).contains(new Erasure(Erasure.Kind.USER, user))
                || (key.subject().relation() == Relation.ADOPTED_BY
                        && key.element()
                                .equals(VisitorTokens.adopterHash(key.subject().id(), user)));
    }

    /** Returns the record of a register that {@link #concerns} the user, or empty if it is another person's secret. */
    Optional<UserRecord> describe(RegisterKey key, LwwRegister register) {
        Relation relation = key.subject().relation();
        if (!(register.present() ? isKnownToUser(relation, register) : isOwnRemoval(key, register))) {
            return Optional.empty();
        }
        Optional<String> target = Optional.empty();
        Optional<String> by = Optional.empty();
        if (relation.subject() == IdType.USER && relation.element() == IdType.USER) {
            // End users add themselves to a set, as followers do. Other sets belong to their subject, as blocks do.
            boolean elementActs = relation.access() == Relation.Access.END_USER;
            String actor = elementActs ? key.element() : key.subject().id();
            if (actor.equals(user)) {
                target = Optional.of(elementActs ? key.subject().id() : key.element());
            } else if (isListed(relation, actor)) {
                by = Optional.of(actor);
            } else {
                return Optional.empty();
            }
        }
        Optional<String> comment = relation.holdsComments() ? Optional.of(key.element()) : key.comment();
        // Nothing else tells users when a moderator has acted, or when a follower has repeated a write.
        Optional<LwwRegister> dated = Optional.of(register).filter(any -> relation != Relation.BAN);
        boolean isLastWriter = by.isEmpty() && !relation.holdsComments() && relation != Relation.AUTHOR;
        return Optional.of(new UserRecord(
                RecordType.of(key.subject())
                        .map(RecordType::label)
                        .or(relation::recordType)
                        .orElse(relation.label()),
                Optional.of(key.subject().ownerId())
                        .filter(any -> relation.subject() == IdType.POST || relation.isAboutComments()),
                comment,
                target,
                by,
                Optional.of(key.subject().id()).filter(any -> relation == Relation.ADOPTED_BY),
                Optional.of(shared.reactions().name(register.kind()))
                        .filter(any -> register.present() && relation.payload() == Relation.Payload.KIND),
                register.present(),
                dated.filter(LwwRegister::present).map(held -> instant(held.since())),
                dated.filter(any -> isLastWriter)
                        .map(held -> instant(held.stamp().time())),
                register.present() && relation.payload() == Relation.Payload.BODY ? value(key, register) : null));
    }

    /** A copy of a text exists only because somebody has reported it, and the API mentions only a ban in effect. */
    private boolean isKnownToUser(Relation relation, LwwRegister register) {
        return relation == Relation.BAN
                ? Ban.inEffect(register, shared.services().clock().instant()).isPresent()
                : relation != Relation.REPORTED_TEXT;
    }

    /**
     * A tombstone does not say who wrote it, and a block, a verdict or somebody else's erasure may have. Only the user
     * removes a like or a similar entry from a post, until that post is erased.
     */
    private boolean isOwnRemoval(RegisterKey key, LwwRegister tombstone) {
        Relation relation = key.subject().relation();
        return relation.subject() == IdType.POST
                && relation.access() == Relation.Access.END_USER
                && !Erasure.erasedPredicate(shared.services().reads())
                        .test(key, tombstone.stamp().time());
    }

    /** Whether the user, without any scope, could find an actor in their own list of a relation. */
    private boolean isListed(Relation relation, String actor) {
        return !Ids.isVisitor(actor)
                && shared.visibility().allows(new Caller(user, Set.of(), false), relation, Visibility.View.LIST);
    }

    private static Instant instant(HybridTimestamp time) {
        return Instant.ofEpochMilli(time.millis());
    }

    private static String value(RegisterKey key, LwwRegister register) {
        if (!key.subject().relation().holdsComments()) {
            return DumpValues.value(key, register.kind(), register.body());
        }
        Comment stored = Comment.of(register.kind(), register.body());
        // The stored status would reveal that the post's author has blocked the user.
        Comment apparent = new Comment(
                stored.status().apparent(), stored.author(), stored.text(), stored.replyTo(), stored.editedMillis());
        return DumpValues.value(key, apparent.status().kind(), apparent.body(1));
    }
}
