package dev.likewise.cli.dump;

import dev.likewise.cli.consumer.ScratchStore;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Ids;
import dev.likewise.node.feature.transfer.DumpLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a dump must remember about rows whose meaning depends on other rows: the last action of each user, the threads of
 * comments, and duplicates. This may not fit into memory, so it is kept on disk. A dump of plain likes never opens the
 * store. For one thread.
 */
final class RowIndex implements AutoCloseable {
    /** A longer chain of replies is treated as a cycle. */
    private static final int DEPTH_MAX = 1_000;

    // The first byte of a key.
    /** post, user → the entry of the last action. */
    private static final byte ACTIONS = 'a';
    /** post, date → the first entry of a base count. */
    private static final byte BASE_COUNTS = 'b';
    /** post, comment → the parent, or nothing for a top-level comment. */
    private static final byte PARENTS = 'c';
    /** line number → an entry that requires a comment. */
    private static final byte UNORDERED = 'd';
    /** depth, line number → the same entry, after the comment that it requires. */
    private static final byte ORDERED = 'e';
    /** post, user → nothing. */
    private static final byte LIKERS = 'l';

    private static final int ENTRY_HEADER_BYTES = Long.BYTES + 1;

    private final Supplier<Path> directory;
    private ScratchStore store;

    /** @param directory called at most once; see {@link ScratchStore#ScratchStore} */
    RowIndex(Supplier<Path> directory) {
        this.directory = directory;
    }

    private ScratchStore store() {
        if (store == null) {
            store = new ScratchStore(directory.get());
        }
        return store;
    }

    /**
     * Keeps a like or an unlike unless the user has a later action on the post. For equal dates the later row wins.
     *
     * @return the user's previous action on the post
     */
    Optional<DumpLine> addAction(Dump.Entry action) {
        byte[] key = key(ACTIONS, action.line().post(), action.line().user());
        Optional<DumpLine> previous =
                store().get(key).map(value -> decode(value).line());
        if (previous.isEmpty() || previous.get().dateMicros() <= action.line().dateMicros()) {
            store().put(key, encode(action));
        }
        return previous;
    }

    /** @throws IllegalArgumentException if an earlier row gives the post another base count at the same date */
    void addBaseCount(Dump.Entry base) {
        DumpLine line = base.line();
        Optional<Dump.Entry> first = putIfAbsent(
                        key(BASE_COUNTS, line.post(), Long.toString(line.dateMicros())), encode(base))
                .map(RowIndex::decode);
        if (first.isPresent() && first.get().line().baseCount() != line.baseCount()) {
            throw new IllegalArgumentException("base_count: " + line.baseCount() + ", but line "
                    + first.get().number() + " says " + first.get().line().baseCount());
        }
    }

    /** @throws IllegalArgumentException if an earlier row gives the comment another parent */
    void addComment(DumpLine comment) {
        byte[] parent = Ids.utf8(comment.requiredComment().orElse(""));
        if (putIfAbsent(key(PARENTS, comment.post(), comment.recordKey()), parent)
                .filter(first -> !Arrays.equals(first, parent))
                .isPresent()) {
            throw new IllegalArgumentException("parent: an earlier line gives this comment another parent");
        }
    }

    /** Keeps an entry that has a {@link DumpLine#requiredComment}, until {@link #orderDependents}. */
    void addDependent(Dump.Entry entry) {
        store().put(orderKey(UNORDERED, 0, entry.number()), encode(entry));
    }

    /**
     * Puts each dependent entry after the comment that it requires, because a node rejects it otherwise.
     *
     * @param ordered receives each entry that is not rejected
     */
    void orderDependents(Findings findings, Consumer<Dump.Entry> ordered) {
        scan(UNORDERED, entry -> {
            String post = entry.line().post();
            Optional<String> parent =
                    parentOf(post, entry.line().requiredComment().orElseThrow());
            Dump.Entry placed = new Dump.Entry(entry.number(), entry.line(), parent.isPresent());
            int depth = 0;
            while (parent.isPresent() && depth <= DEPTH_MAX) {
                depth++;
                parent = parentOf(post, parent.get());
            }
            if (depth > DEPTH_MAX) {
                findings.reject(
                        entry.number(),
                        "parent: the replies form a cycle, or are nested more than " + Text.grouped(DEPTH_MAX)
                                + " deep");
            } else {
                store().put(orderKey(ORDERED, depth, entry.number()), encode(placed));
                ordered.accept(placed);
            }
        });
    }

    /** The empty string for a top-level comment, and nothing if the file does not have the comment. */
    private Optional<String> parentOf(String post, String comment) {
        return store().get(key(PARENTS, post, comment)).map(parent -> new String(parent, StandardCharsets.UTF_8));
    }

    /** Whether this is the first call for the like's post and user. */
    boolean addLiker(DumpLine like) {
        return putIfAbsent(key(LIKERS, like.post(), like.user()), new byte[0]).isEmpty();
    }

    void forEachLastAction(Consumer<Dump.Entry> action) {
        scan(ACTIONS, action);
    }

    void forEachDependent(Consumer<Dump.Entry> action) {
        scan(ORDERED, action);
    }

    private Optional<byte[]> putIfAbsent(byte[] key, byte[] value) {
        Optional<byte[]> first = store().get(key);
        if (first.isEmpty()) {
            store().put(key, value);
        }
        return first;
    }

    private void scan(byte table, Consumer<Dump.Entry> action) {
        try {
            if (store != null) {
                store.scan(table, value -> action.accept(decode(value)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] key(byte table, String first, String second) {
        return Ids.utf8((char) table + first + '\0' + second);
    }

    private static byte[] orderKey(byte table, int depth, long number) {
        return ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES)
                .put(table)
                .putInt(depth)
                .putLong(number)
                .array();
    }

    private static byte[] encode(Dump.Entry entry) {
        byte[] line = DumpLine.encode(List.of(entry.line()));
        return ByteBuffer.allocate(ENTRY_HEADER_BYTES + line.length)
                .putLong(entry.number())
                .put((byte) (entry.commentInFile() ? 1 : 0))
                .put(line)
                .array();
    }

    private static Dump.Entry decode(byte[] value) {
        DumpLine line = DumpLine.decode(Arrays.copyOfRange(value, ENTRY_HEADER_BYTES, value.length))
                .get(0);
        return new Dump.Entry(ByteBuffer.wrap(value).getLong(), line, value[Long.BYTES] == 1);
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
    }
}
