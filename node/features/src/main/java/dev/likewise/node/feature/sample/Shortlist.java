package dev.likewise.node.feature.sample;

import dev.likewise.crdt.Ids;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The best few likers of a post in one order. Once it has dropped a liker, a removal leaves a vacancy that a worse one
 * may take, so it tracks how many of its leading entries are certain. Not thread-safe.
 *
 * <p>The entries are rows of one primitive array. As objects, they would make the garbage collector track and copy
 * something for each like.
 */
final class Shortlist {
    // The offsets within a row.
    private static final int SINCE = 0;
    private static final int TIE_BREAKER = 8;
    private static final int KIND = 12;
    private static final int HAS_UNLIKED = 13;
    private static final int USER_LENGTH = 14;
    private static final int USER = 15;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final Comparator<Liker> order;
    private final int capacity;

    private byte[] rows = {};
    private int rowBytes = USER;
    private int size;

    /** This many entries rank before every liker who is not in the list. */
    private int certain;

    private boolean isComplete;

    /** @param isComplete whether every liker of the post is going to be offered to {@link #add} */
    Shortlist(Comparator<Liker> order, int capacity, boolean isComplete) {
        this.order = order;
        this.capacity = capacity;
        this.isComplete = isComplete;
    }

    /** Offers a liker. A user who is already in the list keeps their entry. */
    void add(Liker liker) {
        if (size == capacity && !ranksBefore(liker, size - 1)) {
            isComplete = isComplete && indexOf(liker) >= 0;
            return;
        }
        if (indexOf(liker) >= 0) {
            return;
        }
        if (size == capacity) {
            isComplete = false;
            size--;
        }
        int at = 0;
        while (at < size && !ranksBefore(liker, at)) {
            at++;
        }
        insert(at, liker);
        if (isComplete || at < certain) {
            certain = Math.min(size, certain + 1);
        }
    }

    /** Removes the entry of the same user, and leaves no trace of the id. */
    void remove(Liker liker) {
        int at = indexOf(liker);
        if (at >= 0) {
            size--;
            System.arraycopy(rows, (at + 1) * rowBytes, rows, at * rowBytes, (size - at) * rowBytes);
            Arrays.fill(rows, size * rowBytes, rows.length, (byte) 0);
            if (at < certain) {
                certain--;
            }
        }
    }

    /** Changes the reaction in the entry of the same user. */
    void setKind(Liker liker) {
        int at = indexOf(liker);
        if (at >= 0) {
            rows[at * rowBytes + KIND] = (byte) liker.kind();
        }
    }

    private void insert(int at, Liker liker) {
        byte[] user = Ids.utf8(liker.user());
        makeRoom(Math.max(rowBytes, USER + user.length));
        int row = at * rowBytes;
        System.arraycopy(rows, row, rows, row + rowBytes, (size - at) * rowBytes);
        size++;
        LONGS.set(rows, row + SINCE, liker.since());
        INTS.set(rows, row + TIE_BREAKER, liker.tieBreaker());
        rows[row + KIND] = (byte) liker.kind();
        rows[row + HAS_UNLIKED] = (byte) (liker.hasUnliked() ? 1 : 0);
        rows[row + USER_LENGTH] = (byte) user.length;
        System.arraycopy(user, 0, rows, row + USER, user.length);
        Arrays.fill(rows, row + USER + user.length, row + rowBytes, (byte) 0);
    }

    private void makeRoom(int newRowBytes) {
        if (newRowBytes > rowBytes || size * rowBytes == rows.length) {
            byte[] larger = new byte[Math.min(capacity, 2 * size + 2) * newRowBytes];
            for (int i = 0; i < size; i++) {
                System.arraycopy(rows, i * rowBytes, larger, i * newRowBytes, rowBytes);
            }
            rows = larger;
            rowBytes = newRowBytes;
        }
    }

    /** The tie-breaker is a hash of the user, so it rules out other users without decoding their ids. */
    private int indexOf(Liker liker) {
        for (int i = 0; i < size; i++) {
            if ((int) INTS.get(rows, i * rowBytes + TIE_BREAKER) == liker.tieBreaker()
                    && user(i).equals(liker.user())) {
                return i;
            }
        }
        return -1;
    }

    /** No order depends on the user's id. */
    private boolean ranksBefore(Liker liker, int index) {
        return order.compare(liker, entry(index, "")) < 0;
    }

    private String user(int index) {
        int row = index * rowBytes;
        return new String(rows, row + USER, Byte.toUnsignedInt(rows[row + USER_LENGTH]), StandardCharsets.UTF_8);
    }

    private Liker entry(int index, String user) {
        int row = index * rowBytes;
        return new Liker(
                user,
                rows[row + KIND],
                (long) LONGS.get(rows, row + SINCE),
                rows[row + HAS_UNLIKED] != 0,
                (int) INTS.get(rows, row + TIE_BREAKER),
                Liker.NOT_FOLLOWED);
    }

    /** Returns up to {@code max} entries, best first. */
    List<Liker> best(int max) {
        Liker[] best = new Liker[Math.min(max, size)];
        for (int i = 0; i < best.length; i++) {
            best[i] = entry(i, user(i));
        }
        return Arrays.asList(best);
    }

    /** Like {@link #best}, but only entries that rank before every liker who is not in the list. */
    List<Liker> certain(int max) {
        return best(Math.min(max, certain));
    }

    /** Returns whether so few entries are certain that it should be rebuilt. */
    boolean isDrained() {
        return !isComplete && certain < capacity / 2;
    }

    int bytes() {
        return rows.length;
    }
}
