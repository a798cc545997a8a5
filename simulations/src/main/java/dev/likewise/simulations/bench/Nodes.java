package dev.likewise.simulations.bench;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.CommentClient;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.Who;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A cluster of one checkout, started by that checkout's launcher. The first region is the one that is measured.
 */
final class Nodes implements Server {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofMillis(50);
    /** The status of a link may be a moment old. So the last records get this time before a count is wrong. */
    private static final Duration LAST_RECORDS = Duration.ofSeconds(10);

    private static final int LOOKUP_POSTS = 200;

    private record Node(NodeProcess process, NodeClient client, AdminClient admin) {}

    private final String name;
    private final String about;
    private final int regions;
    private final List<Node> all = new ArrayList<>();
    private final List<Node> measured;
    private final List<InetSocketAddress> redis = new ArrayList<>();

    /**
     * How a cluster is made.
     *
     * @param siblings the nodes of the first region; each other region has one
     * @param data the directory for the data of all clusters
     * @param settings each as {@code name=value}
     */
    record Shape(int siblings, int otherRegions, Path data, List<String> settings) {}

    /** Starts the nodes, and waits until all are linked. */
    Nodes(Lab lab, String name, Path checkout, Shape shape) throws IOException {
        this.name = name;
        this.regions = 1 + shape.otherRegions();
        Path launcher = checkout.resolve("likewise").toAbsolutePath();
        Path logs = lab.directory(name);
        for (int i = 0; i < shape.siblings() + shape.otherRegions(); i++) {
            boolean first = i < shape.siblings();
            String region = "r" + (first ? 1 : i - shape.siblings() + 2);
            String node = region + "-" + (first ? i + 1 : 1);
            NodeProcess process =
                    new NodeProcess(logs, shape.data().resolve(name).resolve(node), region, node, HOST);
            process.launchedBy(launcher).with("--drain-notice=0ms");
            shape.settings().forEach(setting -> process.with("--" + setting));
            if (first) {
                redis.add(Server.address(NodeProcess.freePort(HOST)));
                process.with("--redis=" + HOST + ":" + redis.get(i).getPort());
            }
            all.add(new Node(
                    process,
                    lab.own(() -> new NodeClient(URI.create(process.url()), PATIENCE, trace -> {})),
                    lab.own(() ->
                            new AdminClient(URI.create(process.adminUrl()), Who.ANONYMOUS, PATIENCE, trace -> {}))));
        }
        measured = all.subList(0, shape.siblings());
        List<NodeProcess> processes = all.stream().map(Node::process).toList();
        for (NodeProcess process : processes) {
            lab.own(() -> {
                process.start(processes);
                return process;
            });
        }
        processes.forEach(NodeProcess::awaitReady);
        settle();
        about = all.get(0).admin().status().value().version() + commit(checkout) + ", " + all.size() + " node(s), "
                + String.join(" ", flags(processes.get(0), shape));
    }

    private static String commit(Path checkout) {
        try {
            return " at "
                    + Command.run("git", "-C", checkout.toString(), "describe", "--always", "--dirty")
                            .strip();
        } catch (IOException noRepository) {
            return "";
        }
    }

    /** The options that the JVM really got, and the settings. */
    private static List<String> flags(NodeProcess node, Shape shape) {
        Stream<String> jvm = ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().arguments())
                .stream()
                .flatMap(Arrays::stream)
                .filter(argument -> argument.startsWith("-X") || argument.startsWith("-agent"));
        return Stream.concat(jvm, shape.settings().stream()).toList();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String about() {
        return about;
    }

    @Override
    public Protocol taps() {
        return Protocol.HTTP;
    }

    @Override
    public List<InetSocketAddress> addresses(Protocol protocol) {
        return protocol.wire() == Wire.RESP ? redis : http(measured);
    }

    /** The admin port of the first node. */
    String adminUrl() {
        return all.get(0).process().adminUrl();
    }

    /** The comments of a post at the first node. */
    CommentClient comments(String post) {
        return all.get(0).client().comments(Who.ANONYMOUS, post);
    }

    /** As {@link #load}, but for the other regions. Each of them gets at least one connection. */
    Load remoteLoad(Protocol protocol, Traffic traffic, int connections) {
        List<InetSocketAddress> others = http(all.subList(measured.size(), all.size()));
        return new Load(others, protocol, traffic, Math.max(connections, others.size()), 1, 0);
    }

    private static List<InetSocketAddress> http(List<Node> nodes) {
        return nodes.stream()
                .map(node -> Server.address(node.client().url().getPort()))
                .toList();
    }

    @Override
    public Map<String, Long> pids() {
        Map<String, Long> pids = new TreeMap<>();
        measured.forEach(node -> pids.put(node.process().name(), node.process().pid()));
        return pids;
    }

    /** Cuts the first region off. Needs {@code chaos=true}. */
    void cut() {
        forEachLink((admin, region) -> admin.putLink(region, Map.of("state", "cut")));
    }

    void heal() {
        forEachLink(AdminClient::healLink);
    }

    private void forEachLink(BiConsumer<AdminClient, String> action) {
        for (Node node : measured) {
            IntStream.rangeClosed(2, regions).forEach(region -> action.accept(node.admin(), "r" + region));
        }
    }

    @Override
    public void settle() {
        awaitLinks(peer -> peer.lagRecords() == 0);
    }

    /** Waits until all nodes have the records from before a {@link System#nanoTime}. Taps may go on meanwhile. */
    void awaitRecordsBefore(long nanos) {
        awaitLinks(peer -> peer.lagRecords() == 0 || peer.lagSeconds() < (System.nanoTime() - nanos) / 1e9);
    }

    private void awaitLinks(Predicate<PeerStatus> done) {
        polling().until(() -> {
            Stream<PeerStatus> links = all.stream().flatMap(node -> node.admin().peers().value().stream());
            return links.filter(PeerStatus::isUp).filter(done).count() == all.size() * (all.size() - 1L);
        });
    }

    @Override
    public boolean hasCounted(Traffic traffic) {
        settle();
        try {
            polling().atMost(LAST_RECORDS).until(() -> shows(traffic));
            return true;
        } catch (ConditionTimeoutException late) {
            return shows(traffic);
        }
    }

    /** Whether all nodes have the counts of this traffic now. */
    boolean shows(Traffic traffic) {
        List<String> posts = traffic.posts();
        return posts.isEmpty()
                || all.stream().allMatch(node -> traffic.explains(0, counts(node.client(), traffic, posts)));
    }

    /**
     * Waits until each node has shown the right count of each post. The traffic must have ended, and have only likes.
     *
     * @return the {@link System#nanoTime} of the last answer with a wrong count, or of the call if there was none
     */
    long awaitCounts(Traffic traffic) {
        AtomicLong lastWrong = new AtomicLong(System.nanoTime());
        List<String> posts = traffic.posts();
        for (int next = 0; next < posts.size(); next += LOOKUP_POSTS) {
            int from = next;
            List<String> some = posts.subList(from, Math.min(posts.size(), from + LOOKUP_POSTS));
            polling().until(() -> {
                boolean right =
                        all.stream().allMatch(node -> traffic.explains(from, counts(node.client(), traffic, some)));
                if (!right) {
                    lastWrong.set(System.nanoTime());
                }
                return right;
            });
        }
        return lastWrong.get();
    }

    static List<Long> counts(NodeClient client, Traffic traffic, List<String> posts) {
        var counts = client.freshCounts(Who.ANONYMOUS, posts, traffic.isComments())
                .value()
                .posts();
        return posts.stream()
                .map(counts::get)
                .map(one -> traffic.isComments() ? one.comments() : one.count())
                .toList();
    }

    private static ConditionFactory polling() {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL);
    }
}
