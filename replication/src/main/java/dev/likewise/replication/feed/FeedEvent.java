package dev.likewise.replication.feed;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One change of this replica's credit for one like, reaction, comment or share.
 *
 * @param place the event's place in the log; it never changes
 * @param type the cause of the change
 * @param key the post and the user; for a comment, the post or the parent, and the id
 * @param kind the reaction, or the status of the comment; else 0
 * @param delta 1 for a new like, −1 for a removed like, any number except 0 for the other types
 * @param stamp the stamp of the tap; for a correction or a change of a kind, the time and origin of its record
 */
public record FeedEvent(Place place, Type type, RegisterKey key, int kind, int delta, Stamp stamp) {
    /** The cause of a change. */
    public enum Type {
        /** A local tap made an absent register present. */
        LIKE_CREATED,
        /** A local tap made a present register absent. */
        LIKE_REMOVED,
        /** Another replica's register won, and it has a different credit for this replica. */
        COUNT_CORRECTED,
        /** The credit for one reaction has changed, by a local tap or by another replica's register. */
        REACTION_CHANGED,
        /** The same for one status of a comment. */
        COMMENT_CHANGED,
        /** The same for a share. */
        SHARE_CHANGED
    }

    /**
     * A place in a replica's log.
     *
     * @param shard the shard of the log
     * @param seq the number of the record, from 1
     * @param row the index in the record, from 0: taps, corrections, changes of kinds, and last the changes of
     *     kind 0. Rows without an event count too.
     */
    public record Place(int shard, long seq, int row) {
        /** The id of the event at this place of an origin's log. */
        public String id(ReplicaId origin) {
            return origin + ":" + shard + "." + seq + "." + row;
        }
    }

    /** What a consumer asks for. */
    public enum Topic {
        /** The likes of posts, whatever their reaction. */
        LIKES,
        /** The states of comments and replies, and their likes. */
        COMMENTS,
        REACTIONS,
        SHARES
    }

    /** The events of a record about {@link Topic#LIKES}. */
    public static List<FeedEvent> allOf(int shard, StoredRecord stored, DecodedRecord record) {
        return allOf(shard, stored, record, Set.of(Topic.LIKES));
    }

    /**
     * The events of a record about some topics, in the order of their rows. Repeated taps, settings, and repairs of a
     * column have no event.
     */
    public static List<FeedEvent> allOf(int shard, StoredRecord stored, DecodedRecord record, Set<Topic> topics) {
        Rows rows = new Rows(shard, stored.seq(), topics);
        for (DecodedRecord.Tap tap : record.taps()) {
            boolean liked = tap.register().present();
            int delta = !tap.changed() ? 0 : liked ? 1 : -1;
            rows.presence(
                    liked ? Type.LIKE_CREATED : Type.LIKE_REMOVED,
                    tap.key(),
                    delta,
                    tap.register().stamp());
        }
        Stamp sealed = new Stamp(record.committedAt(), stored.origin());
        record.corrections().forEach(row -> rows.presence(Type.COUNT_CORRECTED, row.key(), row.delta(), sealed));
        record.kindChanges().forEach(row -> rows.kind(row, sealed));
        rows.firstReactions(sealed);
        return rows.events;
    }

    /** Numbers the rows of one record, and keeps the events that are asked for. */
    private static final class Rows {
        private final int shard;
        private final long seq;
        private final Set<Topic> topics;
        private final List<FeedEvent> events = new ArrayList<>();

        /** A record lists no change of kind 0. It is the change of the presence, less that of all other kinds. */
        private final Map<RegisterKey, Integer> ofKindZero = new LinkedHashMap<>();

        private int row;

        Rows(int shard, long seq, Set<Topic> topics) {
            this.shard = shard;
            this.seq = seq;
            this.topics = topics;
        }

        void presence(Type ofLike, RegisterKey key, int delta, Stamp stamp) {
            int relation = key.subject().relation();
            if (key.subject().isLikesOfPost()) {
                add(Topic.LIKES, ofLike, key, 0, delta, stamp);
                moveKindZero(key, delta);
            } else if (relation == Relation.LIKE) {
                add(Topic.COMMENTS, ofLike, key, 0, delta, stamp);
            } else if (Relation.isReaction(relation)) {
                add(Topic.REACTIONS, Type.REACTION_CHANGED, key, relation - Relation.REACTION, delta, stamp);
            } else if (relation == Relation.SHARE) {
                add(Topic.SHARES, Type.SHARE_CHANGED, key, 0, delta, stamp);
            }
            row++;
        }

        void kind(DecodedRecord.KindChange change, Stamp stamp) {
            RegisterKey key = change.key();
            if (key.subject().isLikesOfPost()) {
                add(Topic.REACTIONS, Type.REACTION_CHANGED, key, change.kind(), change.delta(), stamp);
                moveKindZero(key, -change.delta());
            } else if (Relation.holdsComments(key.subject().relation())) {
                add(Topic.COMMENTS, Type.COMMENT_CHANGED, key, change.kind(), change.delta(), stamp);
            }
            row++;
        }

        private void moveKindZero(RegisterKey key, int delta) {
            if (topics.contains(Topic.REACTIONS)) {
                ofKindZero.merge(key, delta, Integer::sum);
            }
        }

        void firstReactions(Stamp stamp) {
            ofKindZero.forEach((key, delta) -> {
                add(Topic.REACTIONS, Type.REACTION_CHANGED, key, 0, delta, stamp);
                row++;
            });
        }

        private void add(Topic topic, Type type, RegisterKey key, int kind, int delta, Stamp stamp) {
            if (delta != 0 && topics.contains(topic)) {
                events.add(new FeedEvent(new Place(shard, seq, row), type, key, kind, delta, stamp));
            }
        }
    }
}
