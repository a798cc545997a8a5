package dev.likewise.node.api;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;

/**
 * A user's most recent taps, newest first and at most one per post. The client sends them with each request, so that
 * any node can provide read-your-writes even before those taps have been replicated to it. Immutable.
 *
 * @param taps at most {@link #TAPS_MAX}
 */
public record Session(List<Tap> taps) {
    /** The maximum number of taps in a session. */
    public static final int TAPS_MAX = 16;
    /** A session without taps. */
    public static final Session EMPTY = new Session(List.of());

    /**
     * A tap in a session.
     *
     * @param postHash the {@link SubjectHash} of the post
     * @param time the timestamp of the version that the tap wrote
     * @param liked whether the user likes the post after the tap
     * @param reaction the kind of the like after the tap, or 0 if there is no like
     */
    public record Tap(long postHash, HybridTimestamp time, boolean liked, int reaction) {
        /** Creates a like without a reaction, or an unlike. */
        public Tap(long postHash, HybridTimestamp time, boolean liked) {
            this(postHash, time, liked, 0);
        }

        public Tap {
            if (reaction < 0 || reaction >= LwwRegister.KINDS) {
                throw new IllegalArgumentException(
                        "reaction: " + reaction + " (expected: below " + LwwRegister.KINDS + ")");
            }
        }
    }

    public Session {
        taps = List.copyOf(taps);
        if (taps.size() > TAPS_MAX) {
            throw new IllegalArgumentException("session: " + taps.size() + " taps (expected: up to " + TAPS_MAX + ")");
        }
    }

    /** Returns the tap on a post, or {@code null} if there is none. */
    public Tap tapOn(long postHash) {
        for (int i = 0; i < taps.size(); i++) {
            if (taps.get(i).postHash() == postHash) {
                return taps.get(i);
            }
        }
        return null;
    }

    /** Returns the tap on a post, or {@code null} if there is none. */
    public Tap tapOn(String post) {
        return taps.isEmpty() ? null : tapOn(SubjectHash.of(post));
    }

    /**
     * Returns this session with a new tap, which replaces any older tap on the same post or, if the session is full,
     * the oldest tap.
     */
    public Session after(Tap tap) {
        List<Tap> next = new ArrayList<>(TAPS_MAX);
        next.add(tap);
        for (Tap older : taps) {
            if (next.size() < TAPS_MAX && older.postHash() != tap.postHash()) {
                next.add(older);
            }
        }
        return new Session(next);
    }

    /**
     * A user's view of their own like. It comes from the register, or from the session if their last tap has not
     * reached this node yet.
     *
     * @param liked whether the user likes the post
     * @param bySession whether the session is newer than the register
     * @param delta the change that the session's tap will make to the count when it arrives: −1, 0 or 1
     * @param reaction the kind of the like, or 0 if there is no like
     */
    public record SessionOverlay(boolean liked, boolean bySession, int delta, int reaction) {
        /** See {@link #of(LwwRegister, Session.Tap)}. */
        public static SessionOverlay of(StoredRegister stored, Session.Tap tap) {
            return of(stored.register(), tap);
        }

        /**
         * @param tap the session's last tap on the post, or {@code null} if there is none
         */
        public static SessionOverlay of(LwwRegister register, Session.Tap tap) {
            boolean present = register.present();
            if (tap == null || tap.time().compareTo(register.stamp().time()) <= 0) {
                return new SessionOverlay(present, false, 0, register.kind());
            }
            return new SessionOverlay(tap.liked(), true, (tap.liked() ? 1 : 0) - (present ? 1 : 0), tap.reaction());
        }

        /** Returns the value of a counter, adjusted for a tap that has not reached this node yet. Never negative. */
        public long count(PnVector entries) {
            return Math.max(0, entries.raw() + delta);
        }
    }

    /** Returns the tap on any subject, or {@code null} if there is none. */
    public Tap tapOn(Subject subject) {
        return taps.isEmpty() ? null : tapOn(hashOf(subject));
    }

    /** Returns the hash that identifies a subject in a session. No id contains a zero character. */
    public static long hashOf(Subject subject) {
        return SubjectHash.of(subject.isLikesOfPost() ? subject.id() : subject.id() + '\0' + subject.relation());
    }
}
