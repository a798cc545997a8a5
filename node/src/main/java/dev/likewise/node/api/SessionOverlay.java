package dev.likewise.node.api;

import dev.likewise.crdt.Register;
import dev.likewise.replication.store.StoredRegister;

/**
 * What users see of their own like: the register, or their session if their last tap has not arrived at this node yet.
 *
 * @param liked whether the user likes the post
 * @param bySession whether the session is newer than the register
 * @param delta how the session's tap will change the count when it arrives: −1, 0 or 1
 */
public record SessionOverlay(boolean liked, boolean bySession, int delta) {
    /** See {@link #of(Register, Session.Tap)}. */
    public static SessionOverlay of(StoredRegister stored, Session.Tap tap) {
        return of(stored.register(), tap);
    }

    /** @param tap the session's last tap on the post; {@code null} without one */
    public static SessionOverlay of(Register register, Session.Tap tap) {
        boolean present = register.present();
        if (tap == null || tap.time().compareTo(register.stamp().time()) <= 0) {
            return new SessionOverlay(present, false, 0);
        }
        return new SessionOverlay(tap.liked(), true, (tap.liked() ? 1 : 0) - (present ? 1 : 0));
    }
}
