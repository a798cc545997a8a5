package dev.likewise.node.disk;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.engine.SystemClock;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.node.store.StoreIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a replica whose disk is in doubt: the node continues as a new replica, and the old one is retired. The old
 * store is set aside and the node joins with an empty one; {@link TapRecovery} later recovers the taps that only the
 * old store has. If there is no other active member to join, the new replica keeps the store.
 *
 * <p>The file {@code starting-over} holds the old replica, the reason and the name of the store set aside. It is
 * written before the first step and deleted after the last one. A crash in between is safe, because each step can be
 * repeated.
 */
final class StartOver {
    private static final Logger LOG = LoggerFactory.getLogger(StartOver.class);
    static final String FILE = "starting-over";
    /** Beside a store set aside: the replica and the reason. */
    static final String WHY = "why";

    private static final int RADIX = 36;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final DataFiles files;
    private final StoreSettings options;

    StartOver(DataFiles files, StoreSettings options) {
        this.files = files;
        this.options = options;
    }

    /** Notes durably that a replica must not continue; {@link #finish} does the rest at the next start. */
    static void begin(DataFiles files, ReplicaId old, String why) {
        files.write(FILE, List.of(old.toString(), why));
    }

    /** The name of the store that is being set aside, if any. */
    static Optional<String> underWay(DataFiles files) {
        return files.read(FILE).map(StartOver::asideName);
    }

    /** The incarnation, unless a store of this name exists: a replica can return from a copy and be given up twice. */
    private static String asideName(List<String> intent) {
        return intent.size() > 2
                ? intent.get(2)
                : ReplicaId.parse(intent.get(0)).incarnation();
    }

    /** The replica and the reason, noted beside a store set aside; empty if unknown. */
    static Optional<List<String>> why(Path aside) {
        return new DataFiles(aside).read(WHY).filter(lines -> lines.size() >= 2);
    }

    /**
     * A new replica of a node. Its incarnation is the time and 63 random bits: people see which of two is older, and
     * two nodes made from one disk image differ.
     */
    static ReplicaId newReplica(String region, String node) {
        long micros = new SystemClock().wallMicros();
        return ReplicaId.of(
                region, node, Long.toString(micros, RADIX) + Long.toString(RANDOM.nextLong() & Long.MAX_VALUE, RADIX));
    }

    private static ReplicaId successor(ReplicaId old) {
        return newReplica(old.region(), old.node());
    }

    /** Completes a start over, if one is noted. Call before the store is opened. Blocks for the disk. */
    void finish() {
        Optional<List<String>> intent = files.read(FILE);
        if (intent.isPresent()) {
            ReplicaId old = ReplicaId.parse(intent.get().get(0));
            if (RocksNodeStore.exists(files.dir())) {
                giveUp(old, intent.get());
            }
            if (!RocksNodeStore.exists(files.dir())) {
                beginEmpty(old, underWay(files).orElseThrow());
            }
            files.delete(FILE);
        }
    }

    private void giveUp(ReplicaId old, List<String> intent) {
        boolean aside = false;
        try (RocksNodeStore store = RocksNodeStore.open(files.dir(), options)) {
            if (!store.identity().replica().equals(old)) {
                // An earlier attempt did everything except deleting the file.
                return;
            }
            MemberTable members = withoutOld(store.members(), old);
            aside = !members.active().isEmpty();
            if (!aside) {
                ReplicaId next = successor(old);
                store.become(next, members);
                LOG.warn("{} goes on as {}, with its data: there is no other member to join", old, next);
            }
        }
        if (aside) {
            setAside(old, intent);
        }
    }

    private static MemberTable withoutOld(MemberTable members, ReplicaId old) {
        return members.with(old, members.get(old).asRetired());
    }

    private void setAside(ReplicaId old, List<String> intent) {
        String name = files.freeAside(old.incarnation());
        // The name is durable before the move, so that a restart after a crash finds the store.
        files.write(FILE, List.of(intent.get(0), intent.get(1), name));
        Path aside = files.aside(name);
        try {
            PrivateFiles.createDirectories(aside);
            new DataFiles(aside).write(WHY, intent.subList(0, 2));
            Files.move(files.dir().resolve("db"), aside.resolve("db"), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        new DataFiles(aside).sync();
        files.sync();
    }

    private void beginEmpty(ReplicaId old, String aside) {
        StoreIdentity identity;
        MemberTable members;
        try (RocksNodeStore store = RocksNodeStore.open(files.aside(aside), options)) {
            identity = store.identity();
            members = withoutOld(store.members(), old);
        }
        ReplicaId next = successor(old);
        files.noteJoining();
        files.noteUnsent(aside);
        StoreIdentity renewed = new StoreIdentity(identity.cluster(), identity.placement(), next);
        RocksNodeStore.create(files.dir(), renewed, members, options).close();
        LOG.warn("{} goes on as {}; its data is set aside in {} and stays there", old, next, files.aside(aside));
    }
}
