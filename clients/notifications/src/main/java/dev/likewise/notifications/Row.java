package dev.likewise.notifications;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import java.util.ArrayList;
import java.util.List;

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
     * A like that is held, or that is or was part of a message. It is kept after an unlike, so that it notifies only
     * once.
     */
    static final class Like extends Row {
        String post = "";
        String user = "";
        String author = "";
        State state = State.HELD;
        /** The message that the like has joined; empty until then. */
        String messageId = "";

        boolean isInSum;
        /** The last revision that the message had sent when the like first joined it. */
        int joinedAfterRevision;

        long expiresAtMillis;

        enum State {
            HELD,
            COUNTED,
            RETRACTED
        }
    }

    /** An open message: new likes update it. */
    static final class Message extends Row {
        String id = "";
        String recipient = "";
        /** Empty for the recipient's summary. */
        String post = "";

        long likes;
        /** The newest first. */
        List<String> names = new ArrayList<>();
        /** Likers that no revision has counted yet. */
        long unsentLikers;
        /** Whether it has changed since its last revision, and waits for the next one. */
        boolean isWaiting;
        /** The last one that was sent; 0 before the first. */
        int revision;

        String sentContent = "";
        long nextRevisionAtMillis;
        long closeAtMillis;
    }

    /** An author's recent notification activity. */
    static final class Recipient extends Row {
        /** When the revisions of the last hour were sent, the oldest first. */
        List<Long> sentAtMillis = new ArrayList<>();

        int waitingMessages;
        long minuteBeganMillis;
        int likesInMinute;
        long sumsUntilMillis;
    }

    /** The milestones of a post. It is due while a new milestone is held. */
    static final class Milestone extends Row {
        String post = "";
        String author = "";
        /** Milestones up to this one no longer produce a message. */
        long passed;
    }

    /** The single row with the notifier's own state. */
    static final class NotifierState extends Row {

        /** Random, so that the ids of two stores differ. */
        String source = "";
        /** Likes with an earlier date produce no notification. */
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
