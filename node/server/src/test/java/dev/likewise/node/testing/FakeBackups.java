package dev.likewise.node.testing;

import dev.likewise.crdt.ClusterId;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.ServiceException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Backups whose results the test controls. A file's content describes the read. */
public final class FakeBackups implements Backups {
    public final List<Optional<String>> outcomes = new ArrayList<>();
    public volatile ServiceException failure;

    @Override
    public CompletableFuture<Backup> begin() {
        return respond(new Backup(
                "b1",
                ClusterId.parse("5f0c2a9e41d7b863"),
                MemoryNode.SELF,
                Instant.parse("2026-01-31T09:30:00Z"),
                List.of(new BackupFile("backup", 4_096, "0a"))));
    }

    @Override
    public CompletableFuture<byte[]> read(String id, String file, long offset) {
        return respond((id + " " + file + " " + offset).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public CompletableFuture<Void> finish(String id, ClusterId cluster, Instant at, Optional<String> reason) {
        outcomes.add(reason);
        return respond(null);
    }

    private <T> CompletableFuture<T> respond(T value) {
        return failure == null ? CompletableFuture.completedFuture(value) : CompletableFuture.failedFuture(failure);
    }
}
