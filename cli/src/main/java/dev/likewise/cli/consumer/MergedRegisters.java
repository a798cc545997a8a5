package dev.likewise.cli.consumer;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.feature.transfer.DumpLine;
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
    /** The id of a comment → relation, subject. Lines about a comment need its post, which may be in another shard. */
    private static final byte LOCATIONS = 'p';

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
                        key(LOCATIONS, 0, register.element()),
                        key(LOCATIONS, subject.relation().id(), subject.id()));
            } else if (subject.relation().holdsComments()) {
                store.delete(key(LOCATIONS, 0, register.element()));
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
        return subject.relation().access() == Relation.Access.AUTHORIZED && !DumpLine.involvesComments(subject) ? 1 : 2;
    }

    /** Writes a line for each register that is present. */
    public void writeTo(DumpConverter dump) throws IOException {
        store.scan(REGISTERS, value -> dump.convert(parse(value), this::locationOf));
    }

    private static RegisterChange parse(byte[] line) {
        return FeedLine.parse(new String(line, StandardCharsets.UTF_8)).change();
    }

    private Optional<Subject> locationOf(String comment) {
        return store.get(key(LOCATIONS, 0, comment))
                .map(location -> new Subject(
                        Relation.of(Byte.toUnsignedInt(location[1])),
                        new String(location, 2, location.length - 2, StandardCharsets.UTF_8)));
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
