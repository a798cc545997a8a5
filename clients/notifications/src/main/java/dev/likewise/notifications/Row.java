package dev.likewise.notifications;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import dev.likewise.notifications.Notification.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The persistent state of the {@link NotificationRules}. {@link Rows} stores the fields as JSON, so renaming one changes
 * the stored format. All times are epoch milliseconds.
 */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
abstract sealed class Row {
    /** The value of {@link #dueMillis} for a row that has no timer. */
    static final long NEVER = 0;

    /** When the rules next process this row. */
    long dueMillis = NEVER;

    /**
     * An activity that is held, that awaits approval, or that is or was part of a message. It is kept after a
     * retraction, so that it notifies only once.
     */
    static final class Tracked extends Row {
        /** Null in a new row. */
        Activity activity;

        State state = State.INACTIVE;
        /** The message that the activity has joined; empty until then. */
        String messageId = "";

        boolean isInSum;
        /** The last revision that the message had sent when the activity first joined it. */
        int joinedAfterRevision;

        long expiresAtMillis;

        enum State {
            HELD,
            COUNTED,
            INACTIVE
        }

        Message.Entry entry() {
            return new Message.Entry(
                    activity.type(), activity.actor(), activity.comment(), activity.order(), joinedAfterRevision);
        }
    }

    /** An open message: new activities update it. */
    static final class Message extends Row {
        /** What a message knows about one of its activities. */
        record Entry(MessageType type, String actor, String comment, long order, int joinedAfterRevision) {}

        String id = "";
        String recipient = "";
        MessageType type = MessageType.SUM;
        // As in an activity, and empty for the recipient's summary.
        String target = "";
        String post = "";
        String postAuthor = "";

        Map<MessageType, Long> counts = new TreeMap<>();
        /** The activities that no revision has counted yet. */
        Map<MessageType, Long> unsent = new TreeMap<>();
        /** The latest activities of users with an account, the newest first. */
        List<Entry> entries = new ArrayList<>();
        /** Whether it has changed since its last revision, and waits for the next one. */
        boolean isWaiting;
        /** The last one that was sent; 0 before the first. */
        int revision;

        String sentContent = "";
        long nextRevisionAtMillis;
        long closeAtMillis;
    }

    /** A recipient's recent notification activity. */
    static final class Recipient extends Row {
        /** When the revisions of the last hour were sent, the oldest first. */
        List<Long> sentAtMillis = new ArrayList<>();

        /** The ids of the messages that the limit has delayed, in the order in which they are sent. */
        List<String> queue = new ArrayList<>();

        /** When the summary was last sent. */
        long summedAtMillis;

        int waitingMessages;
        /** How many of the waiting messages are about comments or replies. */
        int waitingCommentMessages;

        long minuteBeganMillis;
        int activitiesInMinute;
        long sumsUntilMillis;
    }

    /** The milestones of a post. It is due while a new milestone is held. */
    static final class Milestone extends Row {
        String post = "";
        String author = "";
        /** Milestones up to this one no longer produce a message. */
        long passed;
    }

    /** A user's ban. It is due when it ends. */
    static final class Ban extends Row {}

    /** The single row with the notifier's own state. */
    static final class NotifierState extends Row {

        /** Random, so that the ids of two stores differ. */
        String source = "";
        /** Activities with an earlier date produce no notification. */
        long startMillis = Long.MAX_VALUE;

        private long lastNumber;

        /**
         * Returns a number larger than all previous ones. It follows the clock, so an old copy of the data repeats
         * none.
         */
        long nextNumber(long nowMillis) {
            lastNumber = Math.max(lastNumber + 1, nowMillis * 1000);
            return lastNumber;
        }
    }
}
