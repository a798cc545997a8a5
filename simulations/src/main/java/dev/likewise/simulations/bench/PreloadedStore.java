package dev.likewise.simulations.bench;

import dev.likewise.common.Trees;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data of a region that has accepted a given number of likes. Filling it is slow, so it is kept between runs
 * in a directory that is named after the number of likes, and nodes only ever run on copies.
 */
final class PreloadedStore {
    /** The progress of a fill is logged after this many likes. */
    private static final int STEP_LIKES = 1_000_000;

    private static final Duration BACKGROUND_WORK_TIMEOUT = Duration.ofMinutes(10);

    // The share of a core below which a node is idle, without and with constant upkeep.
    private static final int IDLE_PERCENT = 10;
    private static final int UPKEEP_IDLE_PERCENT = 30;

    private final Testbed testbed;
    private final BenchOptions options;
    private final int likes;
    private final IdFormat ids;
    private final Nodes.Topology topology;

    PreloadedStore(Testbed testbed, BenchOptions options, int likes, IdFormat ids, Nodes.Topology topology) {
        this.ids = ids;
        this.topology = topology;
        this.testbed = testbed;
        this.options = options;
        this.likes = likes;
    }

    /** Returns the stored likes, as traffic that has ended. */
    Traffic contents() {
        return traffic().skip(likes);
    }

    private Traffic traffic() {
        return ids == IdFormat.SHORT ? Traffic.feedLikes(options.posts()) : Traffic.evenLikes(options.posts(), likes);
    }

    String description() {
        return likes + " likes on " + options.posts() + " posts at the start";
    }

    /** Writes the stored likes to a file, as lines of a post, a tab and a user. */
    void export(Path file) throws IOException {
        Traffic traffic = traffic();
        Traffic.Tap tap = new Traffic.Tap();
        try (Writer out = Files.newBufferedWriter(file)) {
            for (int i = 0; i < likes; i++) {
                traffic.draw(tap);
                out.write(ids.postId(tap.post) + "\t" + ids.userId(tap.user) + "\n");
            }
        }
    }

    /** Starts a region of each checkout on a copy of its store. */
    List<Nodes> start(String suffix) throws IOException {
        return start(suffix, topology);
    }

    /** Like {@link #start(String)}, for the same nodes with other settings. */
    List<Nodes> start(String suffix, Nodes.Topology started) throws IOException {
        for (String checkout : options.checkouts().keySet()) {
            copyTo(testbed.data(checkout + suffix), checkout);
        }
        return testbed.nodes(suffix, started);
    }

    /** Copies the store of a checkout, which is filled first if necessary, to a directory that does not exist yet. */
    private void copyTo(Path data, String checkout) throws IOException {
        Path sizes = options.stores(checkout)
                .resolve(options.posts() + "-posts-" + options.nodes + "-nodes"
                        + (topology.otherRegions() > 0 ? "-and-peer" : "")
                        + (ids == IdFormat.REALISTIC ? "-realistic" : ""));
        Path store = Files.createDirectories(sizes).resolve(Integer.toString(likes));
        if (!Files.exists(store)) {
            fill(store, checkout, options.checkouts().get(checkout));
        }
        testbed.log("copying " + store);
        copy(store, data);
    }

    private void fill(Path store, String name, Path checkout) throws IOException {
        Path partial = store.resolveSibling(likes + ".partial");
        Path progress = store.resolveSibling(likes + ".progress");
        // An interrupted fill repeats its last step, whose likes then change nothing.
        int done = Files.exists(partial) && Files.exists(progress) ? Integer.parseInt(Files.readString(progress)) : 0;
        if (done == 0) {
            Trees.remove(partial);
        }
        Traffic traffic = traffic().skip(done);
        Nodes nodes = new Nodes(testbed, name + "-filling-" + likes, checkout, topology, partial);
        for (int stored = done; stored < likes; stored += STEP_LIKES) {
            testbed.log("filling " + store + ": " + stored + " likes so far");
            int step = Math.min(STEP_LIKES, likes - stored);
            testbed.fill(nodes.load(Protocol.batch(ids), traffic, Workloads.BATCH_CONNECTIONS), step);
            // Otherwise a slower peer would fall so far behind that it needs a snapshot.
            nodes.awaitReplication();
            Files.writeString(progress, Integer.toString(stored + step));
        }
        if (!nodes.hasCorrectCounts(traffic)) {
            throw new IOException(partial + " does not have the expected counts");
        }
        // Otherwise each copy would begin by repeating the pending compactions.
        awaitBackgroundWork(nodes);
        nodes.stop();
        Files.move(partial, store);
        Files.delete(progress);
    }

    /** Waits for compactions, and for the scan with which a node fills its cache after a start. */
    void awaitBackgroundWork(Nodes nodes) {
        if (likes >= STEP_LIKES) {
            testbed.log("waiting for the background work of " + nodes.name());
            if (!Comparison.awaitLongIdle(
                    nodes, options.hasUpkeep() ? UPKEEP_IDLE_PERCENT : IDLE_PERCENT, BACKGROUND_WORK_TIMEOUT)) {
                testbed.log(nodes.name() + " is still busy, which will distort the results");
            }
        }
    }

    /** Copies a tree. RocksDB never modifies a table file, so within one file system these become hard links. */
    static void copy(Path from, Path to) throws IOException {
        boolean canLink = Files.getFileStore(from).equals(Files.getFileStore(to.getParent()));
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path source : tree.toList()) {
                Path target = to.resolve(from.relativize(source));
                if (canLink && source.toString().endsWith(".sst")) {
                    Files.createLink(target, source);
                } else {
                    Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
                    // The kernel would otherwise write the copy back during a measurement.
                    try (FileChannel file = FileChannel.open(target, StandardOpenOption.READ)) {
                        file.force(true);
                    }
                }
            }
        }
    }
}
