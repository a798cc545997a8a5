package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.cells.link.PartFrames;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.ReadCall;
import dev.likewise.replication.wire.CellFrames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Everything that one read needs from one cell, fetched with a single call. */
final class CellRead {
    private final PartialCounts cache;
    private final Cell cell;
    private final int cellIndex;
    private final ReadCall.Builder call = ReadCall.newBuilder();
    private final List<Total> totals = new ArrayList<>();
    private final List<Subject> subjects = new ArrayList<>();
    private final List<RegisterKey> keys = new ArrayList<>();

    /** The parts that concurrent reads may be waiting for. */
    private final List<Shared> shared = new ArrayList<>();

    /** The calls of other reads that this one waits for. */
    private final List<CompletableFuture<?>> joined = new ArrayList<>();

    private record Shared(Total total, CompletableFuture<Part> part) {}

    CellRead(PartialCounts cache, Cell cell, int cellIndex) {
        this.cache = cache;
        this.cell = cell;
        this.cellIndex = cellIndex;
    }

    /** Requests a part that is not in the cache, unless another read has already done so. */
    void addMissing(Total total) {
        if (total.caching == Total.Caching.STORE && cache.isEnabled()) {
            CompletableFuture<Part> own = new CompletableFuture<>();
            CompletableFuture<Part> other = cache.share(cell.range(), total.subject, own);
            if (other != null) {
                joined.add(other.thenAccept(part -> total.parts[cellIndex] = part));
                return;
            }
            shared.add(new Shared(total, own));
        }
        add(total);
    }

    /**
     * Requests a part together with an element's register in that subject, unless the subject is a flag. The cell
     * reads the part after the register, so users see their taps counted immediately, whichever gateway accepted them.
     *
     * @param element the same for all registers of this read
     */
    void addOwn(Total total, String element) {
        if (!total.subject.relation().isFlag()) {
            keys.add(new RegisterKey(total.subject, element));
            call.setElement(element).addRegisters(totals.size());
        }
        add(total);
    }

    private void add(Total total) {
        totals.add(total);
        subjects.add(total.subject);
    }

    /**
     * Sends the call, if there is anything to request, and stores the reply in the totals. If the cell is unreachable,
     * its last known parts are used.
     *
     * @param user selects the node; {@code null} for none
     * @param registers receives the requested registers, or {@code null} for each if the cell is unreachable
     * @param pending receives the futures that the read must wait for
     */
    void send(Cells cells, String user, Map<RegisterKey, LwwRegister> registers, List<CompletableFuture<?>> pending) {
        pending.addAll(joined);
        if (totals.isEmpty()) {
            return;
        }
        cache.misses.add(totals.size());
        call.setSubjects(PartFrames.names(subjects));
        pending.add(cells.callCell(cell, user, Call.newBuilder().setRead(call).build())
                .thenAccept(replied -> store(replied, registers))
                .handle((done, failure) -> finish(failure, registers)));
    }

    private void store(Cells.Reply replied, Map<RegisterKey, LwwRegister> registers) {
        for (int i = 0; i < keys.size(); i++) {
            registers.put(keys.get(i), CellFrames.register(replied.reply().getRegisters(i)));
        }
        List<Part> parts = replied.parts(subjects);
        for (int i = 0; i < parts.size(); i++) {
            Total total = totals.get(i);
            total.parts[cellIndex] = cache.arrived(cell.range(), total, parts.get(i));
        }
    }

    private Void finish(Throwable failure, Map<RegisterKey, LwwRegister> registers) {
        boolean isUnreachable = CellResponses.is(failure, ErrorCode.NOT_READABLE);
        if (isUnreachable) {
            keys.forEach(key -> registers.put(key, null));
            totals.forEach(total -> total.parts[cellIndex] = cache.lastKnown(cell, total.subject));
        }
        for (Shared one : shared) {
            cache.unshare(cell.range(), one.total().subject);
            Part part = one.total().parts[cellIndex];
            if (part == null) {
                one.part().completeExceptionally(failure);
            } else {
                one.part().complete(part);
            }
        }
        if (failure != null && !isUnreachable) {
            throw new CompletionException(CellResponses.cause(failure));
        }
        return null;
    }
}
