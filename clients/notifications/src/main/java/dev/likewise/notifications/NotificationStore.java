package dev.likewise.notifications;

import dev.likewise.crdt.RegisterKey;
import java.util.List;

/**
 * What the {@link NotificationRules} read and write, on one thread. Writes must be visible immediately, and be committed
 * atomically with the resulting notifications. The rules' keys begin with one of the letters {@code lmorstx}.
 */
public interface NotificationStore {
    /** Returns a value, or {@code null} if there is none. */
    byte[] get(byte[] key);

    void put(byte[] key, byte[] value);

    void delete(byte[] key);

    /** Returns the keys from {@code from} (inclusive) that share its first byte, in the order of their unsigned bytes. */
    List<byte[]> keys(byte[] from, int limit);

    /** Returns a post's count, or any number with the same {@linkplain NotificationRules.Policy#milestoneAt milestone}. */
    long count(String post);

    /**
     * Returns whether a register of one of the {@link NotificationRules#SETTINGS} is present. The rules ask for the
     * settings of recipients, and for the blocks of any user.
     */
    boolean isSet(RegisterKey setting);
}
