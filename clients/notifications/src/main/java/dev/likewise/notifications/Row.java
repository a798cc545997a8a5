package dev.likewise.notifications;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The persistent state of the {@link NotificationRules}, loaded and stored by {@link Rows}. All times are epoch milliseconds. */
abstract sealed class Row {
    /** The value of {@link #dueMillis} for a row that has no timer. */
    static final long NEVER = 0;

    /** When the rules next process this row. */
    long dueMillis = NEVER;

    abstract void write(DataOutput out) throws IOException;

    abstract void read(DataInput in) throws IOException;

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

        @Override
        void write(DataOutput out) throws IOException {
            out.writeUTF(post);
            out.writeUTF(user);
            out.writeUTF(author);
            int code = switch (state) {
                case HELD -> 'H';
                case COUNTED -> 'C';
                case RETRACTED -> 'R';
            };
            out.writeByte(code);
            out.writeUTF(messageId);
            out.writeBoolean(isInSum);
            out.writeInt(joinedAfterRevision);
            out.writeLong(expiresAtMillis);
        }

        @Override
        void read(DataInput in) throws IOException {
            post = in.readUTF();
            user = in.readUTF();
            author = in.readUTF();
            state = switch (in.readByte()) {
                case 'H' -> State.HELD;
                case 'C' -> State.COUNTED;
                case 'R' -> State.RETRACTED;
                default -> throw new IOException("a like has an unknown state");
            };
            messageId = in.readUTF();
            isInSum = in.readBoolean();
            joinedAfterRevision = in.readInt();
            expiresAtMillis = in.readLong();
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
        final List<String> names = new ArrayList<>();
        /** Likers that no revision has counted yet. */
        long unsentLikers;
        /** Whether it has changed since its last revision, and waits for the next one. */
        boolean isWaiting;
        /** The last one that was sent; 0 before the first. */
        int revision;

        String sentContent = "";
        long nextRevisionAtMillis;
        long closeAtMillis;

        @Override
        void write(DataOutput out) throws IOException {
            out.writeUTF(id);
            out.writeUTF(recipient);
            out.writeUTF(post);
            out.writeLong(likes);
            out.writeByte(names.size());
            for (String name : names) {
                out.writeUTF(name);
            }
            out.writeLong(unsentLikers);
            out.writeBoolean(isWaiting);
            out.writeInt(revision);
            out.writeUTF(sentContent);
            out.writeLong(nextRevisionAtMillis);
            out.writeLong(closeAtMillis);
        }

        @Override
        void read(DataInput in) throws IOException {
            id = in.readUTF();
            recipient = in.readUTF();
            post = in.readUTF();
            likes = in.readLong();
            for (int left = in.readByte(); left > 0; left--) {
                names.add(in.readUTF());
            }
            unsentLikers = in.readLong();
            isWaiting = in.readBoolean();
            revision = in.readInt();
            sentContent = in.readUTF();
            nextRevisionAtMillis = in.readLong();
            closeAtMillis = in.readLong();
        }
    }

    /** An author's recent notification activity. */
    static final class Recipient extends Row {
        /** When the revisions of the last hour were sent, the oldest first. */
        final List<Long> sentAtMillis = new ArrayList<>();

        int waitingMessages;
        long minuteBeganMillis;
        int likesInMinute;
        long sumsUntilMillis;

        @Override
        void write(DataOutput out) throws IOException {
            out.writeInt(sentAtMillis.size());
            for (long time : sentAtMillis) {
                out.writeLong(time);
            }
            out.writeInt(waitingMessages);
            out.writeLong(minuteBeganMillis);
            out.writeInt(likesInMinute);
            out.writeLong(sumsUntilMillis);
        }

        @Override
        void read(DataInput in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                sentAtMillis.add(in.readLong());
            }
            waitingMessages = in.readInt();
            minuteBeganMillis = in.readLong();
            likesInMinute = in.readInt();
            sumsUntilMillis = in.readLong();
        }
    }

    /** The milestones of a post. It is due while a new milestone is held. */
    static final class Milestone extends Row {
        String post = "";
        String author = "";
        /** Milestones up to this one no longer produce a message. */
        long passed;

        @Override
        void write(DataOutput out) throws IOException {
            out.writeUTF(post);
            out.writeUTF(author);
            out.writeLong(passed);
        }

        @Override
        void read(DataInput in) throws IOException {
            post = in.readUTF();
            author = in.readUTF();
            passed = in.readLong();
        }
    }

    /** The single row with the notifier's own state. */
    static final class NotifierState extends Row {
        private static final int FORMAT = 2;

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

        @Override
        void write(DataOutput out) throws IOException {
            out.writeByte(FORMAT);
            out.writeUTF(source);
            out.writeLong(startMillis);
            out.writeLong(lastNumber);
        }

        @Override
        void read(DataInput in) throws IOException {
            int format = in.readByte();
            if (format != FORMAT) {
                throw new IOException(
                        "format: " + format + " (expected: " + FORMAT + "): use the version that wrote it");
            }
            source = in.readUTF();
            startMillis = in.readLong();
            lastNumber = in.readLong();
        }
    }
}
