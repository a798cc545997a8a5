package dev.likewise.node.metrics;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import dev.likewise.node.store.RocksNodeStore;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Whatever of a node is looked at.
 *
 * @param view the node
 * @param engine the write path
 * @param counters what the HTTP side counts
 * @param audits audits of the store
 * @param auditEveryMillis how often everything is to be audited
 * @param store as it is now
 * @param dir the data directory
 * @param logBytesMax what all logs together may take
 * @param certificates that this node shows to others
 * @param unusableFiles how many sets of files with keys or certificates cannot be read again
 * @param backedUp as of when the newest backup is; empty before the first
 * @param wallMicros the time of day as stamps have it
 * @param clock the time of day otherwise
 */
public record Sources(
        NodeView view,
        Engine engine,
        HttpCounters counters,
        Audits audits,
        long auditEveryMillis,
        Supplier<RocksNodeStore> store,
        Path dir,
        LongSupplier logBytesMax,
        Supplier<List<CertificateTerm>> certificates,
        IntSupplier unusableFiles,
        Supplier<Optional<Instant>> backedUp,
        LongSupplier wallMicros,
        Clock clock) {}
