package dev.likewise.node.testing;

import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Backups.BackupName;
import dev.likewise.node.api.ServiceException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Backups whose results the test controls. */
public final class FakeBackups implements Backups {
    public final List<BackupName> asked = new ArrayList<>();
    public volatile ServiceException failure;

    @Override
    public CompletableFuture<Backup> backUp(BackupName name) {
        asked.add(name);
        return failure == null
                ? CompletableFuture.completedFuture(new Backup(
                        FakeNode.SELF,
                        Instant.parse("2026-01-31T09:30:00Z"),
                        4_096,
                        name.text(),
                        Path.of("/backups/" + name)))
                : CompletableFuture.failedFuture(failure);
    }
}
