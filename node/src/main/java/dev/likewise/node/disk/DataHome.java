package dev.likewise.node.disk;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.node.store.DiskFaults;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.node.store.StoreIdentity;
import dev.likewise.node.store.StoreRefusedException;
import dev.likewise.replication.replica.Replica.Beginning;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A running node's data directory. Opens the store, creates it if the directory is empty, and checks that it belongs to
 * this node. Errors are {@link DiskException}s with a sentence for the operator.
 *
 * <p>An empty node keeps the file {@code joining} until it has its cluster's data, so that it goes on joining after a
 * restart. A founder keeps the file until it has met a peer: it may be a node that lost its disk and was started with
 * its old command.
 */
public final class DataHome {
    /** Left by an unfinished start, or created by the file system. */
    private static final Set<String> OF_UNFINISHED_STARTS =
            Set.of("joining", "joining.new", "former-lives", "former-lives.new", "db.new", "lost+found");

    private final NodeConfig config;
    private final StoreSettings options;
    private final DataFiles files;
    private final StartOver startOver;
    private final DiskFaults faults = new DiskFaults();

    public DataHome(NodeConfig config) {
        this.config = config;
        this.options = config.settings().store();
        this.files = new DataFiles(config.data());
        this.startOver = new StartOver(files, options);
    }

    /**
     * Opens the store, or creates one with a new identity. Blocks; durable on return.
     *
     * @throws DiskException if the directory belongs to another node, or is empty and the settings do not say what to
     *     do then
     */
    public RocksNodeStore open() {
        if (files.isRestoring()) {
            throw DiskException.refused(
                    "data: '" + config.data() + "' holds a restore that has not come to its end (expected:"
                            + " a whole one): run 'likewise restore' again, or use another directory");
        }
        try {
            if (RocksNodeStore.exists(config.data())) {
                // Without a store, a directory of this name is somebody else's.
                files.removeUnfinishedBackup();
            }
            startOver.finish();
            RocksNodeStore store = RocksNodeStore.exists(config.data()) ? notRetired(reopen()) : create();
            try {
                requireOwn(store.identity().replica());
                settleIfAlone(store);
                // Only now is the directory known to be this node's. Kubernetes opens it up again for fsGroup.
                Stream.of(config.data(), config.data().resolve("db"), files.asides())
                        .filter(Files::isDirectory)
                        .forEach(PrivateFiles::restrict);
            } catch (DiskException e) {
                store.close();
                throw e;
            }
            return store;
        } catch (StoreRefusedException e) {
            throw DiskException.refused("data: " + e.getMessage());
        } catch (IOException | UncheckedIOException e) {
            throw DiskException.failed(
                    "data: '" + config.data()
                            + "' cannot be written (expected: a directory of this user's,"
                            + " on a disk that has room and works): "
                            + (e instanceof UncheckedIOException unchecked ? unchecked.getCause() : e),
                    e);
        }
    }

    /** A founder that has no peers, and never had any, waits for no one. */
    private void settleIfAlone(RocksNodeStore store) {
        ReplicaId self = store.identity().replica();
        boolean alone =
                config.peers().isEmpty() && store.members().active().stream().allMatch(self::equals);
        if (alone && files.beginning() == Beginning.FOUNDING) {
            files.noteJoined();
        }
    }

    /** The store, or the store of the next replica if this one is retired. */
    private RocksNodeStore notRetired(RocksNodeStore store) {
        ReplicaId self = store.identity().replica();
        if (!store.members().isRetired(self)) {
            return store;
        }
        store.close();
        StartOver.begin(files, self, "this replica, " + self + ", is retired");
        startOver.finish();
        return reopen();
    }

    /** Opens the existing store. */
    public RocksNodeStore reopen() {
        return RocksNodeStore.open(config.data(), config.cluster(), config.placement(), options)
                .under(faults);
    }

    private RocksNodeStore create() throws IOException {
        if (!config.found() && config.peers().isEmpty()) {
            throw DiskException.refused("data: '" + config.data()
                    + "' is empty (expected: --found for the first nodes of a cluster,"
                    + " --peer HOST:PORT to join one, or the"
                    + " directory that this node had before)");
        }
        if (Files.exists(files.unfinishedBackup())) {
            throw DiskException.refused("data: '" + files.unfinishedBackup() + "' exists without a store, and a node"
                    + " would delete it (expected: an empty directory): move it away, or use another directory");
        }
        PrivateFiles.createDirectories(config.data());
        // Noted before the store exists: after a crash in between, the node must not believe that it has all data.
        if (!config.found()) {
            files.noteJoining();
        } else {
            requireEmpty();
            files.noteFounding();
        }
        files.noteBeganEmpty();
        ReplicaId self = StartOver.newReplica(config.region(), config.name());
        return RocksNodeStore.create(
                        config.data(), new StoreIdentity(config.cluster(), config.placement(), self), options)
                .under(faults);
    }

    /** Faults that tests and chaos put on this node's disk. */
    public DiskFaults faults() {
        return faults;
    }

    /** Refuses to found a cluster among other files: they may be half of a node that was moved here. */
    private void requireEmpty() throws IOException {
        List<String> others = Trees.others(config.data(), OF_UNFINISHED_STARTS);
        if (!others.isEmpty()) {
            throw DiskException.refused("data: '" + config.data() + "' is not empty and holds no store, but '"
                    + others.get(0) + "' (expected: an empty directory for --found, or the one that this node had"
                    + " before)");
        }
    }

    private void requireOwn(ReplicaId replica) {
        if (!replica.region().equals(config.region()) || !replica.node().equals(config.name())) {
            throw DiskException.refused("data: '" + config.data() + "' is of " + replica + " (expected: of "
                    + config.region() + "/" + config.name() + "): correct region and name, or use another directory");
        }
    }

    /**
     * Notes durably that this replica must not continue; the next start replaces it. May be repeated.
     *
     * @throws UncheckedIOException if the note cannot be written
     * @throws StoreException if the disk has no room for opening one store and creating another
     */
    public void giveUp(ReplicaId self, String why) {
        StartOver.begin(files, self, why);
        RocksNodeStore.requireRoom(config.data(), options);
    }

    public DataFiles files() {
        return files;
    }

    /** Opens a store that was set aside. */
    RocksNodeStore openAside(String name) {
        return RocksNodeStore.open(files.aside(name), config.cluster(), config.placement(), options);
    }
}
