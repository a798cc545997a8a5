package dev.likewise.cli.consumer;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Merges changes into their winning registers, and converts these to the lines that {@code likewise import} reads. The
 * registers are kept in a {@link ScratchStore}, because they may not fit in memory. Not thread-safe.
 */
public final class MergedRegisters implements AutoCloseable {
    // The first byte of a key.
    /** phase, relation, subject, 0, element → the winning change. */
    private static final byte REGISTERS = 'r';
    /** post, 0, the id of a comment → the top-level comment of a reply, or nothing. */
    private static final byte COMMENTS = 'c';

    private final ScratchStore store;

    private MergedRegisters(Path directory) {
        store = new ScratchStore(directory);
    }

    /** @param directory for the scratch files; it must not exist, and the caller removes it after {@link #close} */
    public static MergedRegisters in(Path directory) {
        return new MergedRegisters(directory);
    }

    /** Keeps each change that wins over the previous ones with its key. */
    public void merge(FeedLine line) {
        RegisterChange change = line.change();
        RegisterKey register = change.key();
        Subject subject = register.subject();
        byte[] key = key(
                REGISTERS,
                phase(subject),
                (char) subject.relation().id() + subject.qualifiedId() + '\0' + register.element());
        Optional<byte[]> held = store.get(key);
        if (held.isEmpty() || change.winsOver(parse(held.get()))) {
            store.put(key, Ids.utf8(line.json()));
            if (subject.relation().holdsComments() && change.present()) {
                store.put(
                        commentKey(subject.ownerId(), register.element()),
                        Ids.utf8(subject.isOfComment() ? subject.localId() : ""));
            } else if (subject.relation().holdsComments()) {
                store.delete(commentKey(subject.ownerId(), register.element()));
            }
        }
    }

    /**
     * Puts what protects data before that data. Erasures come first, because shards are read independently, so that an
     * erasure can be among the changes although some of its removals are not. Settings such as hidden counts follow.
     */
    private static int phase(Subject subject) {
        if (subject.relation() == Relation.ERASURE) {
            return 0;
        }
        return subject.relation().access() == Relation.Access.AUTHORIZED
                        && !subject.relation().isAboutComments()
                ? 1
                : 2;
    }

    /** Writes a line for each register that is present, unless its comment is missing, which an import would reject. */
    public void writeTo(DumpConverter dump) throws IOException {
        store.scan(REGISTERS, value -> {
            RegisterChange change = parse(value);
            String post = change.key().subject().ownerId();
            if (change.key().comment().map(id -> hasComment(post, id)).orElse(true)) {
                dump.convert(change);
            }
        });
    }

    private static RegisterChange parse(byte[] line) {
        return FeedLine.parse(new String(line, StandardCharsets.UTF_8)).change();
    }

    private boolean hasComment(String post, String id) {
        return store.get(commentKey(post, id))
                .map(thread -> new String(thread, StandardCharsets.UTF_8))
                .filter(thread ->
                        thread.isEmpty() || store.get(commentKey(post, thread)).isPresent())
                .isPresent();
    }

    private static byte[] commentKey(String post, String id) {
        return key(COMMENTS, 0, post + '\0' + id);
    }

    private static byte[] key(byte table, int group, String text) {
        byte[] bytes = Ids.utf8(text);
        return ByteBuffer.allocate(2 + bytes.length)
                .put(table)
                .put((byte) group)
                .put(bytes)
                .array();
    }

    @Override
    public void close() {
        store.close();
    }
}
