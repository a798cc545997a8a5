package dev.likewise.node.runtime.disk;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import dev.likewise.replication.link.LinkDriver.Successor;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a replica whose disk can no longer be trusted: the node continues as a new replica, and the old one is
 * retired. The old store is quarantined and the node joins with an empty one; {@link WriteRecovery} later recovers the
 * writes that exist only in the old store. If the store is the last copy, the new replica keeps it.
 *
 * <p>The file {@code rebootstrapping} holds the old replica, its {@link Successor} and the name of the quarantined
 * store. It is written before the first step and deleted after the last. Every step is idempotent, so a crash in between
 * is safe.
 */
final class Rebootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(Rebootstrap.class);
    static final String FILE = "rebootstrapping";
    /** The file next to a quarantined store that holds the replica and the reason. */
    static final String WHY = "why";

    private static final int NAME_LINE = 4;
    private static final int TIME_DIGITS = 10;
    private static final int RADIX = 36;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final DataFiles files;
    private final StoreSettings options;

    Rebootstrap(DataFiles files, StoreSettings options) {
        this.files = files;
        this.options = options;
    }

    /** Durably marks a replica as unusable; {@link #finish} does the rest at the next start. */
    static void begin(DataFiles files, ReplicaId old, Successor successor) {
        files.write(
                FILE,
                List.of(
                        old.toString(),
                        successor.reason(),
                        successor.mode().name(),
                        Base64.getEncoder().encodeToString(Canonical.MEMBER_TABLE.encode(successor.members()))));
    }

    private static Optional<List<String>> intent(DataFiles files) {
        Optional<List<String>> intent = files.read(FILE);
        if (intent.filter(List::isEmpty).isPresent()) {
            throw DiskException.rejected(
                    "both copies of '" + files.dir().resolve(FILE)
                            + "' are damaged: move the data directory aside, then start the node with a running --peer or restore a backup");
        }
        return intent;
    }

    private static Successor.Mode modeOf(List<String> intent) {
        return Successor.Mode.valueOf(intent.get(2));
    }

    private static MemberTable membersOf(List<String> intent) {
        return Canonical.MEMBER_TABLE.decode(Base64.getDecoder().decode(intent.get(3)));
    }

    /** Returns the name of the store that is being quarantined, if any. */
    static Optional<String> inProgress(DataFiles files) {
        return intent(files).map(Rebootstrap::quarantineName);
    }

    /** The incarnation, unless that name is taken: a replica restored from a copy can be quarantined twice. */
    private static String quarantineName(List<String> intent) {
        return intent.size() > NAME_LINE
                ? intent.get(NAME_LINE)
                : ReplicaId.parse(intent.get(0)).incarnation();
    }

    /** Returns the replica and the reason recorded next to a quarantined store, or empty if unknown. */
    static Optional<List<String>> reason(Path quarantined) {
        return new DataFiles(quarantined).read(WHY).filter(lines -> lines.size() >= 2);
    }

    /**
     * Returns a new replica ID for a node. The incarnation consists of the time, so that operators can see which of two
     * is older, and 63 random bits, so that two nodes cloned from one disk image differ.
     */
    static ReplicaId newReplica(String region, String node) {
        long micros = new SystemClock().wallMicros();
        return ReplicaId.of(
                region, node, Long.toString(micros, RADIX) + Long.toString(RANDOM.nextLong() & Long.MAX_VALUE, RADIX));
    }

    /** Returns when {@link #newReplica} created an id, in microseconds since the epoch. */
    static long createdMicros(ReplicaId replica) {
        return Long.parseLong(replica.incarnation(), 0, TIME_DIGITS, RADIX);
    }

    static ReplicaId successor(ReplicaId old) {
        return newReplica(old.region(), old.node());
    }

    /** Completes a pending re-bootstrap, if any. Call this before opening the store. Blocks on disk I/O. */
    void finish() {
        Optional<List<String>> intent = intent(files);
        if (intent.isPresent()) {
            ReplicaId old = ReplicaId.parse(intent.get().get(0));
            if (RocksNodeStore.exists(files.dir())) {
                retire(old, intent.get());
            }
            if (!RocksNodeStore.exists(files.dir())) {
                createEmptyStore(old, inProgress(files).orElseThrow(), intent.get());
            }
            if (modeOf(intent.get()) == Successor.Mode.REBUILD) {
                Path quarantined = files.quarantineDir(inProgress(files).orElseThrow());
                try (RocksNodeStore empty = RocksNodeStore.open(files.dir(), options)) {
                    Successor.inheritPurges(empty, DataDirectory.shardStates(quarantined));
                }
            }
            files.delete(FILE);
        }
    }

    private void retire(ReplicaId old, List<String> intent) {
        // If the store has another owner, an earlier attempt did everything except deleting the file.
        if (modeOf(intent) == Successor.Mode.KEEP) {
            keep(old, intent);
        } else if (DataDirectory.identity(files.dir()).replica().equals(old)) {
            quarantine(old, intent);
        }
    }

    private void keep(ReplicaId old, List<String> intent) {
        try (RocksNodeStore store = RocksNodeStore.open(files.dir(), options)) {
            if (store.identity().replica().equals(old)) {
                ReplicaId next = successor(old);
                store.reassignTo(next, membersOf(intent));
                LOG.warn(
                        "{} continues as {} and keeps its data, because no other member has a complete copy",
                        old,
                        next);
            }
        }
    }

    private void quarantine(ReplicaId old, List<String> intent) {
        String name = files.unusedQuarantineName(old.incarnation());
        // The name is durable before the move, so that a restart after a crash finds the store.
        files.write(
                FILE,
                Stream.concat(intent.stream().limit(NAME_LINE), Stream.of(name)).toList());
        files.quarantine(name, intent.subList(0, 2));
    }

    private void createEmptyStore(ReplicaId old, String quarantined, List<String> intent) {
        StoreIdentity identity = DataDirectory.identity(files.quarantineDir(quarantined));
        ReplicaId next = successor(old);
        files.markJoining();
        files.delete(DataFiles.DAMAGED);
        files.markUnrecovered(quarantined);
        StoreIdentity renewed = new StoreIdentity(identity.cluster(), identity.placement(), next);
        RocksNodeStore.create(files.dir(), renewed, membersOf(intent), options).close();
        LOG.warn("{} continues as {}; its data is quarantined in {}", old, next, files.quarantineDir(quarantined));
    }
}
