package dev.likewise.node.runtime.store;

import dev.likewise.node.runtime.store.Keys.Family;
import java.io.IOException;
import java.nio.file.Path;

/** Makes a store look like one of another release. */
public final class StoreFormats {
    private StoreFormats() {}

    /** Changes the format number of the closed store in a data directory or a backup. */
    public static void set(Path dir, int format) throws IOException {
        try (Database database = new DataDirectory(dir).open(StoreFiles.SMALL, Tables.OpenMode.READ_WRITE)) {
            Batch batch = new Batch();
            batch.key().raw(Keys.FORMAT);
            batch.value().varint(format);
            batch.put(Family.META);
            database.write(batch);
            database.discardLog();
        }
    }
}
