package dev.likewise.node.runtime.disk;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Reaction;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.runtime.store.DiskFaults;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreDamagedException;
import dev.likewise.node.runtime.store.StoreIdentity;
import dev.likewise.node.runtime.store.StoreRejectedException;
import dev.likewise.replication.cells.CellIdentity;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node's data directory. Opens the store, creates it if the directory is empty, and checks that it belongs to
 * this node. Errors are reported as {@link DiskException}s with a message for the operator.
 *
 * <p>An empty node keeps the file {@code joining} until its initial sync is complete, so that it resumes joining after
 * a restart. Only {@link #found} starts a cluster.
 *
 * <p>If the store is too damaged to open, the node runs on an empty <i>stand-in</i> with the same identity, members
 * and purged vectors, so that it can report the damage and find a member to rebuild from (ADR 0056).
 */
public final class DataHome {
    private static final Logger LOG = LoggerFactory.getLogger(DataHome.class);
    private static final String STAND_IN = "stand-in";

    private final NodeConfig config;
    private final StoreSettings options;
    private final DataFiles files;
    private final Rebootstrap rebootstrap;
    private final DiskFaults faults = new DiskFaults();
    private volatile boolean onStandIn;

    public DataHome(NodeConfig config) {
        this.config = config;
        this.options = config.api().memory().store();
        this.files = new DataFiles(config.data());
        this.rebootstrap = new Rebootstrap(files, options);
    }

    /**
     * Opens the store, or creates one with a new identity. Blocks; durable on return.
     *
     * @param unusable the damage that has made an earlier start fail, so that the node needs a stand-in
     * @throws DiskException if the directory belongs to another node, or is empty and no peers are configured
     */
    public RocksNodeStore open(Optional<String> unusable) {
        requireDataDirectory();
        try {
            if (RocksNodeStore.exists(config.data())) {
                // Without a store, a directory with this name was not created by this node.
                files.removeUnfinishedBackup();
            }
            RocksNodeStore store = unusable.isPresent() ? openStandIn(unusable.get()) : openOrStandIn();
            try {
                requireOwn(store.identity().replica(), "");
                requireReactions(store.reactions());
                // Only now is the directory known to be ours. Kubernetes widens its permissions for fsGroup.
                Stream.of(config.data(), config.data().resolve("db"), files.quarantineRoot())
                        .filter(Files::isDirectory)
                        .forEach(PrivateFiles::restrict);
            } catch (RuntimeException e) {
                store.close();
                throw e;
            }
            return store;
        } catch (StoreRejectedException e) {
            throw DiskException.rejected("data: " + e.getMessage());
        } catch (IOException | UncheckedIOException e) {
            throw unwritable(e);
        }
    }

    /**
     * Makes this node the first member of a new cluster. Blocks; durable on return. After a crash, the node is still
     * joining, and a second call finishes the work.
     *
     * @throws DiskException unless the directory is empty, or holds a store that has never joined a cluster
     */
    public void found() {
        requireDataDirectory();
        try {
            if (!RocksNodeStore.exists(config.data())) {
                requireEmpty();
                create().close();
            }
            if (!files.isJoining() || Files.exists(files.quarantineRoot())) {
                throw alreadyMember();
            }
            // The store of a node that was started too early is kept, because its empty peers know its replica.
            try (RocksNodeStore store = reopen()) {
                ReplicaId self = store.identity().replica();
                requireOwn(self, "");
                ClusterId cluster = ClusterId.foundedBy(self);
                if (store.members().cluster().conflictsWith(cluster)) {
                    throw alreadyMember();
                }
                store.saveMembers(
                        store.members().with(self, ClusterMember.UNKNOWN).with(cluster));
                files.markJoined();
            }
        } catch (StoreRejectedException e) {
            throw DiskException.rejected("data: " + e.getMessage());
        } catch (IOException | UncheckedIOException e) {
            throw unwritable(e);
        }
    }

    private DiskException alreadyMember() {
        return DiskException.rejected(
                "data: '" + config.data() + "' already belongs to a cluster: start the node without --init");
    }

    /**
     * Checks that the settings fit the directory, which may be in use. Changes nothing, and does not look for damage.
     *
     * @throws DiskException if a node would not start here
     */
    public void check() {
        requireDataDirectory();
        try {
            if (RocksNodeStore.exists(config.data())) {
                Trees.requireWritable(config.data());
                StoreIdentity identity = DataDirectory.identity(config.data());
                DataDirectory.requireCluster(config.data(), identity, config.cluster(), config.placement());
                requireOwn(identity.replica(), "");
                requireReactions(DataDirectory.reactions(config.data()));
                new CellIdentity(identity.replica(), DataDirectory.members(config.data()))
                        .checkSetting(config.settings().node().cell());
            } else if (Rebootstrap.inProgress(files).isEmpty()) {
                requirePeers();
                requireCreatable();
            }
        } catch (StoreException e) {
            throw DiskException.rejected("data: " + e.getMessage());
        } catch (IllegalStateException e) {
            throw DiskException.rejected(e.getMessage());
        } catch (IOException | UncheckedIOException e) {
            throw unwritable(e);
        }
    }

    private void requireDataDirectory() {
        files.requireKnownFormat();
        if (files.isRestoring()) {
            throw DiskException.rejected(
                    "data: '" + config.data()
                            + "' holds an unfinished restore (expected: a completed one): run 'likewise restore' again, or use another directory");
        }
        if (Restore.isSource(config.data())) {
            throw DiskException.rejected("data: '" + config.data()
                    + "' is a backup or a quarantined store, and would run as a copy of its node"
                    + " (expected: a data directory): run 'likewise restore "
                    + config.data().toAbsolutePath() + " --data DIR' first");
        }
    }

    private void requirePeers() {
        if (config.peers().isEmpty()) {
            throw DiskException.rejected(
                    "data: '" + config.data() + "' is empty (expected: the directory that this node"
                            + " had before, --peer HOST:PORT to join a cluster, or one run with --init to found a new one)");
        }
    }

    private void requireCreatable() throws IOException {
        if (Files.exists(files.unfinishedBackup())) {
            throw DiskException.rejected("data: '" + files.unfinishedBackup() + "' exists without a store, and a node"
                    + " would delete it (expected: an empty directory): move it away, or use another directory");
        }
        Trees.requireWritable(config.data());
    }

    private DiskException unwritable(Exception e) {
        return DiskException.failed(
                "data: '" + config.data()
                        + "' cannot be written (expected: a directory owned by this user, on a working disk with free space): "
                        + (e instanceof UncheckedIOException unchecked ? unchecked.getCause() : e),
                e);
    }

    private RocksNodeStore openOrStandIn() throws IOException {
        if (RocksNodeStore.exists(standIn())) {
            requireUnused(config.data());
            Trees.remove(standIn());
        }
        if (Rebootstrap.inProgress(files).isPresent()) {
            requireUnused(config.data());
        }
        try {
            rebootstrap.finish();
            if (!RocksNodeStore.exists(config.data())) {
                requirePeers();
                return create();
            }
            Optional<String> damage = remainingDamage();
            if (damage.isEmpty()) {
                return reopen();
            }
            identityOfDamagedStore(damage.get());
            return RocksNodeStore.openDamaged(config.data(), options, damage.get());
        } catch (StoreDamagedException e) {
            return openStandIn(e.getMessage());
        }
    }

    /** Reads the files again that were found damaged earlier, because an operator may have repaired the disk. */
    private Optional<String> remainingDamage() {
        Optional<String> known = files.read(DataFiles.DAMAGED).map(lines -> String.join(" ", lines));
        if (known.isEmpty()) {
            return known;
        }
        List<String> damage = RocksNodeStore.verify(
                config.data(),
                table -> known.get().isEmpty()
                        || known.get().contains(table.getFileName().toString()),
                bytes -> {});
        if (damage.isEmpty()) {
            LOG.warn("The damage that was found earlier is gone: {}", known.get());
            files.delete(DataFiles.DAMAGED);
        }
        return damage.stream().reduce((first, second) -> first + "; " + second);
    }

    private Path standIn() {
        return config.data().resolve(STAND_IN);
    }

    private RocksNodeStore openStandIn(String damage) throws IOException {
        // The files of a running node change, which can look like damage.
        requireUnused(config.data());
        StoreIdentity identity = identityOfDamagedStore(damage);
        List<ShardState> states = DataDirectory.shardStates(config.data());
        try (RocksNodeStore empty =
                RocksNodeStore.create(standIn(), identity, DataDirectory.members(config.data()), options)) {
            empty.initialize(states.stream().map(ShardState::withoutData).toList());
        }
        onStandIn = true;
        return RocksNodeStore.openDamaged(standIn(), options, damage);
    }

    /** Reads the identity and checks that it is this node's, because an operator may have replaced files with a peer's. */
    private StoreIdentity identityOfDamagedStore(String damage) {
        StoreIdentity identity;
        try {
            identity = DataDirectory.identity(config.data());
        } catch (StoreDamagedException e) {
            throw DiskException.failed(
                    "data: '" + config.data() + "' is damaged, including both copies of its identity (" + damage
                            + "): move it aside, then start the node with a running --peer or restore a backup",
                    e);
        }
        requireOwn(
                identity.replica(),
                "the store is damaged, so if " + config.data().resolve("db").resolve("METADATA")
                        + " was copied from that node, delete it; otherwise ");
        DataDirectory.requireCluster(config.data(), identity, config.cluster(), config.placement());
        return identity;
    }

    /** Throws {@link DiskException} if a node is running in a data directory. */
    static void requireUnused(Path data) throws IOException {
        for (Path dir : List.of(data, data.resolve(STAND_IN))) {
            if (FileLocks.isLocked(dir.resolve("db").resolve("LOCK"))) {
                throw DiskException.rejected("data: " + dir.resolve("db")
                        + " is in use by another process: stop it, or use another data directory");
            }
        }
    }

    /** Whether {@link #open} has returned a stand-in. */
    public boolean isOnStandIn() {
        return onStandIn;
    }

    /** Returns how an empty shard is to be interpreted. */
    public StartMode startMode() {
        return onStandIn ? StartMode.JOINING : files.startMode();
    }

    /** Durably records damage to the store, so that a restart does not hide it. Throws {@link UncheckedIOException}. */
    public synchronized void markDamaged(String damage) {
        files.write(DataFiles.DAMAGED, List.of(damage));
    }

    /** Opens the existing store. */
    public RocksNodeStore reopen() {
        return RocksNodeStore.open(config.data(), config.cluster(), config.placement(), options)
                .withFaults(faults);
    }

    private RocksNodeStore create() throws IOException {
        requireCreatable();
        PrivateFiles.createDirectories(config.data());
        // Mark before creating the store, so that after a crash in between the node does not assume it has all data.
        files.markJoining();
        ReplicaId self = Rebootstrap.newReplica(config.region(), config.name());
        return RocksNodeStore.create(
                        config.data(), new StoreIdentity(config.cluster(), config.placement(), self), options)
                .withFaults(faults);
    }

    /** Returns the faults that tests and chaos runs inject into this node's disk. */
    public DiskFaults faults() {
        return faults;
    }

    /** Does not found a cluster in a non-empty directory, which may hold part of a node that was moved here. */
    private void requireEmpty() throws IOException {
        Set<String> leftovers = DataFiles.withCopies("joining", "db.new", "lost+found");
        List<String> others =
                Files.isDirectory(config.data()) ? Trees.unknownEntries(config.data(), leftovers) : List.of();
        if (!others.isEmpty()) {
            throw DiskException.rejected("data: '" + config.data() + "' is not empty and holds no store, but '"
                    + others.get(0) + "' (expected: an empty directory for --init, or the one that this node had"
                    + " before)");
        }
    }

    private void requireOwn(ReplicaId replica, String firstRemedy) {
        if (!replica.region().equals(config.region()) || !replica.node().equals(config.name())) {
            throw DiskException.rejected("data: '" + config.data() + "' belongs to " + replica + " (expected: "
                    + config.region() + "/" + config.name() + "): " + firstRemedy
                    + "correct region and name, or use another directory");
        }
    }

    /** Binds the store to the setting {@code reactions}. Call it before the first write, once no port can fail. Blocks. */
    public void saveReactions(RocksNodeStore store) {
        String configured = Reaction.format(config.api().comments().reactions());
        if (!configured.equals(store.reactions())) {
            store.saveReactions(configured);
        }
    }

    /** A joining node has no likes of its own yet, and must be able to correct a list that its peers reject. */
    private void requireReactions(String saved) {
        List<Reaction> configured = config.api().comments().reactions();
        if (!files.isJoining() && !Reaction.continues(Reaction.parseList(saved), configured)) {
            throw DiskException.rejected("reactions: " + Reaction.format(configured)
                    + " would change the meaning of the likes in '" + config.data() + "' (expected: " + saved
                    + ", with new names at the end; write OLD=NEW in the place of OLD to rename it, or to merge it"
                    + " into an earlier one)");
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

    StoreSettings options() {
        return options;
    }

    /** Opens a quarantined store, or what was salvaged from it. */
    RocksNodeStore openQuarantined(Path dir) {
        return RocksNodeStore.open(dir, config.cluster(), config.placement(), options);
    }
}
