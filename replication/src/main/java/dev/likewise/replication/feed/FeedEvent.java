package dev.likewise.replication.feed;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * One change of this replica's credit for one like.
 *
 * @param place the event's place in the log; it never changes
 * @param type the cause of the change
 * @param key the post and the user
 * @param delta 1 for a new like, −1 for a removed like, any number except 0 for a correction
 * @param stamp the stamp of the tap; for a correction, the time and origin of its record
 */
public record FeedEvent(Place place, Type type, RegisterKey key, int delta, Stamp stamp) {
    /** The cause of a change. */
    public enum Type {
        /** A local tap made an absent register present. */
        LIKE_CREATED,
        /** A local tap made a present register absent. */
        LIKE_REMOVED,
        /** Another replica's register won, and it has a different credit for this replica. */
        COUNT_CORRECTED
    }

    /**
     * A place in a replica's log.
     *
     * @param shard the shard of the log
     * @param seq the number of the record, from 1
     * @param row the index in the record, from 0: first taps, then corrections. Rows without an event count too.
     */
    public record Place(int shard, long seq, int row) {}

    /**
     * The events of a record: first its taps in their order, then its corrections. Repeated taps, relations other than
     * likes, and repairs of a column have no event.
     */
    public static List<FeedEvent> allOf(int shard, StoredRecord stored, DecodedRecord record) {
        List<FeedEvent> events = new ArrayList<>();
        int row = 0;
        for (DecodedRecord.Tap tap : record.taps()) {
            Place place = new Place(shard, stored.seq(), row++);
            if (tap.changed() && isLike(tap.key())) {
                boolean liked = tap.register().present();
                Type type = liked ? Type.LIKE_CREATED : Type.LIKE_REMOVED;
                events.add(new FeedEvent(
                        place, type, tap.key(), liked ? 1 : -1, tap.register().stamp()));
            }
        }
        Stamp sealed = new Stamp(record.committedAt(), stored.origin());
        for (DecodedRecord.Correction correction : record.corrections()) {
            Place place = new Place(shard, stored.seq(), row++);
            if (isLike(correction.key())) {
                events.add(new FeedEvent(place, Type.COUNT_CORRECTED, correction.key(), correction.delta(), sealed));
            }
        }
        return events;
    }

    private static boolean isLike(RegisterKey key) {
        return key.subject().relation() == Relation.LIKE;
    }
}
