package dev.likewise.node.gateway;

import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.RegistersCall;
import dev.likewise.replication.wire.CellFrames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Reads registers from whichever cells own them, with one call per cell and no cache. Never blocks. */
public final class RemoteRegisters {
    private RemoteRegisters() {}

    /**
     * Reads registers.
     *
     * @param user selects the nodes, so that users read their own writes; {@code null} for none
     * @return lacks the keys whose cell is unreachable, which the caller must not take for absent
     */
    public static CompletableFuture<Map<RegisterKey, LwwRegister>> read(
            Cells cells, String user, Collection<RegisterKey> keys) {
        return cells.withMap(map -> {
            Map<RegisterKey, LwwRegister> found = new ConcurrentHashMap<>();
            List<CompletableFuture<Void>> calls = new ArrayList<>();
            keys.stream()
                    .collect(Collectors.groupingBy(key -> map.cellOf(UserRange.positionOf(key))))
                    .forEach((cell, own) -> calls.add(CellResponses.ifAvailable(inCell(cells, cell, user, own))
                            .thenAccept(registers -> registers.ifPresent(found::putAll))));
            return CellResponses.all(calls).thenApply(done -> found);
        });
    }

    /** Reads the registers of one cell, and fails if it is unreachable. Call it within {@link Cells#withMap}. */
    static CompletableFuture<Map<RegisterKey, LwwRegister>> inCell(
            Cells cells, Cell cell, String user, List<RegisterKey> keys) {
        RegistersCall.Builder call = RegistersCall.newBuilder();
        keys.forEach(key -> call.addKeys(CellFrames.bytes(key)));
        return cells.callCell(cell, user, Call.newBuilder().setRegisters(call).build())
                .thenApply(replied -> {
                    Map<RegisterKey, LwwRegister> found = new HashMap<>();
                    for (int i = 0; i < keys.size(); i++) {
                        found.put(
                                keys.get(i), CellFrames.register(replied.reply().getRegisters(i)));
                    }
                    return found;
                });
    }
}
