package dev.likewise.node.runtime.disk;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.DiskFaults;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import dev.likewise.node.runtime.store.StoreRefusedException;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A running node's data directory. Opens the store, creates it if the directory is empty, and checks that it belongs to
 * this node. Errors are reported as {@link DiskException}s with a message for the operator.
 *
 * <p>An empty node keeps the file {@code joining} until its initial sync is complete, so that it resumes joining after
 * a restart. A bootstrap node keeps the file until it has contacted a peer, because it may be a node that lost its disk
 * and was restarted with its original command line.
 */
public final class DataHome {
    /** Left by an unfinished start, or created by the file system. */
    private static final Set<String> STARTUP_LEFTOVERS = Set.of(
            "joining", "joining.new", "previous-incarnations", "previous-incarnations.new", "db.new", "lost+found");

    private final NodeConfig config;
    private final StoreSettings options;
    private final DataFiles files;
    private final Rebootstrap rebootstrap;
    private final DiskFaults faults = new DiskFaults();

    public DataHome(NodeConfig config) {
        this.config = config;
        this.options = config.settings().store();
        this.files = new DataFiles(config.data());
        this.rebootstrap = new Rebootstrap(files, options);
    }

    /**
     * Opens the store, or creates one with a new identity. Blocks; durable on return.
     *
     * @throws DiskException if the directory belongs to another node, or is empty and neither bootstrap nor peers are
     *     configured
     */
    public RocksNodeStore open() {
        if (files.isRestoring()) {
            throw DiskException.refused(
                    "data: '" + config.data()
                            + "' holds an unfinished restore (expected: a completed one): run 'likewise restore' again, or use another directory");
        }
        if (Restore.isSource(config.data())) {
            throw DiskException.refused("data: '" + config.data()
                    + "' is a backup or a quarantined store, and would run as a copy of its node"
                    + " (expected: a data directory): run 'likewise restore "
                    + config.data().toAbsolutePath() + " --data DIR' first");
        }
        try {
            if (RocksNodeStore.exists(config.data())) {
                // Without a store, a directory with this name was not created by this node.
                files.removeUnfinishedBackup();
            }
            rebootstrap.finish();
            RocksNodeStore store = RocksNodeStore.exists(config.data()) ? reopen() : create();
            try {
                requireOwn(store.identity().replica());
                foundClusterIfAlone(store);
                // Only now is the directory known to be ours. Kubernetes widens its permissions for fsGroup.
                Stream.of(config.data(), config.data().resolve("db"), files.quarantineRoot())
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
                            + "' cannot be written (expected: a directory owned by this user, on a working disk with free space): "
                            + (e instanceof UncheckedIOException unchecked ? unchecked.getCause() : e),
                    e);
        }
    }

    /** A bootstrap node that has never had any peers has nobody to wait for. */
    private void foundClusterIfAlone(RocksNodeStore store) {
        ReplicaId self = store.identity().replica();
        boolean alone =
                config.peers().isEmpty() && store.members().active().stream().allMatch(self::equals);
        // A node that has begun to join a cluster must never start empty under that cluster's identity.
        MemberTable founded = store.members().with(self, ClusterMember.UNKNOWN).with(ClusterId.foundedBy(self));
        boolean isFree = !store.members().cluster().conflictsWith(ClusterId.foundedBy(self));
        if (alone && isFree && files.startMode() == StartMode.BOOTSTRAP) {
            store.saveMembers(founded);
            files.markJoined();
        }
    }

    /** Opens the existing store. */
    public RocksNodeStore reopen() {
        return RocksNodeStore.open(config.data(), config.cluster(), config.placement(), options)
                .withFaults(faults);
    }

    private RocksNodeStore create() throws IOException {
        if (!config.bootstrap() && config.peers().isEmpty()) {
            throw DiskException.refused("data: '" + config.data()
                    + "' is empty (expected: --bootstrap for the first nodes of a cluster,"
                    + " --peer HOST:PORT to join one, or the"
                    + " directory that this node had before)");
        }
        if (Files.exists(files.unfinishedBackup())) {
            throw DiskException.refused("data: '" + files.unfinishedBackup() + "' exists without a store, and a node"
                    + " would delete it (expected: an empty directory): move it away, or use another directory");
        }
        PrivateFiles.createDirectories(config.data());
        // Mark before creating the store, so that after a crash in between the node does not assume it has all data.
        if (!config.bootstrap()) {
            files.markJoining();
        } else {
            requireEmpty();
            files.markBootstrap();
        }
        files.markStartedEmpty();
        ReplicaId self = Rebootstrap.newReplica(config.region(), config.name());
        return RocksNodeStore.create(
                        config.data(), new StoreIdentity(config.cluster(), config.placement(), self), options)
                .withFaults(faults);
    }

    /** Returns the faults that tests and chaos runs inject into this node's disk. */
    public DiskFaults faults() {
        return faults;
    }

    /** Refuses to bootstrap in a non-empty directory, which may hold part of a node that was moved here. */
    private void requireEmpty() throws IOException {
        List<String> others = Trees.unknownEntries(config.data(), STARTUP_LEFTOVERS);
        if (!others.isEmpty()) {
            throw DiskException.refused("data: '" + config.data() + "' is not empty and holds no store, but '"
                    + others.get(0) + "' (expected: an empty directory for --bootstrap, or the one that this node had"
                    + " before)");
        }
    }

    private void requireOwn(ReplicaId replica) {
        if (!replica.region().equals(config.region()) || !replica.node().equals(config.name())) {
            throw DiskException.refused("data: '" + config.data() + "' belongs to " + replica + " (expected: "
                    + config.region() + "/" + config.name() + "): correct region and name, or use another directory");
        }
    }

    /**
     * Durably marks this replica as unusable, so that the next start replaces it. Idempotent.
     *
     * @throws UncheckedIOException if the marker cannot be written
     * @throws StoreException if the disk has no space for opening one store and creating another
     */
    public void requestRebootstrap(ReplicaId self, Successor successor) {
        Rebootstrap.begin(files, self, successor);
        RocksNodeStore.requireFreeSpace(config.data(), options);
    }

    public DataFiles files() {
        return files;
    }

    /** Opens a quarantined store. */
    RocksNodeStore openQuarantined(String name) {
        return RocksNodeStore.open(files.quarantineDir(name), config.cluster(), config.placement(), options);
    }
}
