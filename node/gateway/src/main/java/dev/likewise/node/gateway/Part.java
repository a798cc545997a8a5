package dev.likewise.node.gateway;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Subject;
import dev.likewise.node.cells.link.PartFrames;
import dev.likewise.replication.proto.Parts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The contribution of one cell's user range to a subject.
 *
 * @param flag the subject's register, if the subject is a flag
 * @param number see {@link Parts}; numbers from different links are not comparable
 * @param atNanos when the part arrived
 * @param asOfMicros the {@code as_of} that the node had reported before it read the part
 * @param isPushed whether every change is pushed for as long as the link is up
 * @param isOutdated whether the part had already expired when its cell became unreachable
 */
record Part(
        PnVector counterEntries,
        LwwRegister flag,
        CellLink link,
        long number,
        long atNanos,
        long asOfMicros,
        BooleanSupplier isPushed,
        boolean isOutdated) {

    /** Stands for a cell that contributes nothing to a subject. It is never cached. */
    static final Part NONE =
            new Part(PnVector.EMPTY, LwwRegister.NEVER, null, 0, 0, Long.MAX_VALUE, () -> false, false);

    /** Stands for a part that is unknown because its cell is unreachable. It is never cached. */
    static final Part UNAVAILABLE = new Part(PnVector.EMPTY, LwwRegister.NEVER, null, -1, 0, 0, () -> false, false);

    /** Decodes the parts of these subjects, which have just arrived on a link. */
    static List<Part> decode(Parts sent, List<Subject> subjects, CellLink link, long asOfMicros) {
        PartFrames.Decoder decoder = new PartFrames.Decoder(sent, link::replicaId);
        long now = System.nanoTime();
        List<Part> parts = new ArrayList<>(subjects.size());
        for (Subject subject : subjects) {
            boolean isFlag = subject.relation().isFlag();
            parts.add(new Part(
                    isFlag ? PnVector.EMPTY : decoder.nextCounter(),
                    isFlag ? decoder.nextFlag() : LwwRegister.NEVER,
                    link,
                    sent.getNumber(),
                    now,
                    asOfMicros,
                    () -> false,
                    false));
        }
        return parts;
    }

    boolean isUnavailable() {
        return number < 0;
    }

    Part pushedWhile(BooleanSupplier condition) {
        return new Part(counterEntries, flag, link, number, atNanos, asOfMicros, condition, isOutdated);
    }

    Part outdated() {
        return new Part(counterEntries, flag, link, number, atNanos, asOfMicros, isPushed, true);
    }

    /** Returns the version to keep when another one arrives, which is this one if the other was only delayed. */
    Part updatedBy(Part arrived) {
        if (!link.equals(arrived.link)) {
            return arrived;
        }
        Part newer = number > arrived.number ? this : arrived;
        return newer.pushedWhile(arrived.isPushed.getAsBoolean() ? arrived.isPushed : isPushed);
    }
}
