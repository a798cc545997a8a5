package dev.likewise.node.api;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;

/**
 * The last taps of one user, newest first and at most one for each post. The user's client carries them from node to
 * node, so that each node can show taps that have not arrived there yet. Immutable.
 *
 * @param taps at most {@link #TAPS_MAX}
 */
public record Session(List<Tap> taps) {
    /** The most taps in a session. */
    public static final int TAPS_MAX = 16;
    /** A session without taps. */
    public static final Session EMPTY = new Session(List.of());

    /**
     * One tap.
     *
     * @param postHash the {@link SubjectHash} of the post
     * @param time of the version that the tap wrote
     * @param liked whether the user likes the post after the tap
     * @param reaction the kind of the like after the tap; 0 without a like
     */
    public record Tap(long postHash, HybridTimestamp time, boolean liked, int reaction) {
        /** A plain like, or an unlike. */
        public Tap(long postHash, HybridTimestamp time, boolean liked) {
            this(postHash, time, liked, 0);
        }

        public Tap {
            if (reaction < 0 || reaction >= Register.KINDS) {
                throw new IllegalArgumentException(
                        "reaction: " + reaction + " (expected: below " + Register.KINDS + ")");
            }
        }
    }

    public Session {
        taps = List.copyOf(taps);
        if (taps.size() > TAPS_MAX) {
            throw new IllegalArgumentException("session: " + taps.size() + " taps (expected: up to " + TAPS_MAX + ")");
        }
    }

    /** The tap on a post, {@code null} if there is none. */
    public Tap tapOn(long postHash) {
        for (int i = 0; i < taps.size(); i++) {
            if (taps.get(i).postHash() == postHash) {
                return taps.get(i);
            }
        }
        return null;
    }

    /** The tap on a post, {@code null} if there is none. */
    public Tap tapOn(String post) {
        return taps.isEmpty() ? null : tapOn(SubjectHash.of(post));
    }

    /** This session with one more tap. It replaces the older tap on the same post, or the oldest of all. */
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
     * What users see of their own like: the register, or their session if their last tap has not arrived at this node
     * yet.
     *
     * @param liked whether the user likes the post
     * @param bySession whether the session is newer than the register
     * @param delta how the session's tap will change the count when it arrives: −1, 0 or 1
     * @param reaction the kind of the like; 0 without a like
     */
    public record SessionOverlay(boolean liked, boolean bySession, int delta, int reaction) {
        /** See {@link #of(Register, Session.Tap)}. */
        public static SessionOverlay of(StoredRegister stored, Session.Tap tap) {
            return of(stored.register(), tap);
        }

        /** @param tap the session's last tap on the post; {@code null} without one */
        public static SessionOverlay of(Register register, Session.Tap tap) {
            boolean present = register.present();
            if (tap == null || tap.time().compareTo(register.stamp().time()) <= 0) {
                return new SessionOverlay(present, false, 0, register.kind());
            }
            return new SessionOverlay(tap.liked(), true, (tap.liked() ? 1 : 0) - (present ? 1 : 0), tap.reaction());
        }

        /** The count in some columns, with the session's tap that has not arrived at this node yet; at least 0. */
        public long count(PnVector columns) {
            return Math.max(0, columns.raw() + delta);
        }
    }
}
