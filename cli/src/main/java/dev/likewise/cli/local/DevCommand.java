package dev.likewise.cli.local;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.local.LocalCluster.Hosts;
import dev.likewise.cli.local.LocalCluster.LocalGateway;
import dev.likewise.cli.local.LocalCluster.LocalNode;
import dev.likewise.cli.local.LocalCluster.Ports;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.LikewiseException;
import dev.likewise.client.NodeClient;
import dev.likewise.client.Tap;
import dev.likewise.node.api.Faults.LinkFault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code likewise dev}. */
@Command(
        name = "dev",
        description = {
            "Runs several regions in one process, with real sockets and disks, until Ctrl-C.",
            "Prints their addresses, three commands to try, and 'ready' when all accept requests.",
            "The first HTTP address serves the console, an example page at /example, and the API reference at /docs."
        },
        footer = {
            "",
            "Examples:",
            "  likewise dev",
            "  likewise dev --nodes 2",
            "  likewise dev --cells 2",
            "  likewise dev --redis 6380",
            "  likewise dev --set link-timeout=30s",
            "  likewise dev --regions us,eu --port 0 --quiet-start",
            "  likewise dev --wan --data ./dev-data"
        })
public final class DevCommand extends BaseCommand {
    private static final int REGIONS_MAX = 16;
    private static final int NODES_PER_REGION_MAX = 3;
    private static final int CELLS_MAX = 4;

    /** Leaves room for the cell's name, which prefixes the names of its nodes. */
    private static final int REGION_OF_CELL_CHARS_MAX = 28;

    /** Half of the usual round trip between data centers on these continents. */
    private static final Map<String, Long> ONE_WAY_MILLIS = Map.of("eu us", 40L, "ap us", 75L, "ap eu", 110L);

    private static final long ONE_WAY_DEFAULT_MILLIS = 60;

    /** A node's name has at most 32 characters: the region and {@code -1}. */
    private static final Pattern REGION = Pattern.compile("[a-z0-9-]{1,30}");
    /** A post that receives simulated likes during the partition, so that there is something to watch. */
    private static final String POST = "dev-sunrise";

    @Option(
            names = "--regions",
            paramLabel = "REGION",
            split = ",",
            defaultValue = "us,eu,ap",
            description = "The regions, separated by commas (default: us,eu,ap).")
    List<String> regions;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "1",
            description = "Nodes per region, 1 to " + NODES_PER_REGION_MAX
                    + " (default: 1). If --data has fewer, the new nodes join its regions.")
    int nodesPerRegion;

    @Option(
            names = "--cells",
            paramLabel = "N",
            description = "Shard the users across N cells, 1 to " + CELLS_MAX + ". Each cell has nodes in all regions."
                    + " Each region gets a gateway on the first ports, and the nodes follow. The console shows"
                    + " the count of each cell, and has no faults or scenarios.")
    Integer cells;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The directory for the nodes' data. Default: a temporary one, removed on exit.")
    Path data;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "8080",
            description = "Node k serves HTTP on PORT+k, admin on PORT-1000+k and gossip on PORT+1000+k;"
                    + " 0 for free ports (default:"
                    + " 8080).")
    int port;

    @Option(
            names = "--redis",
            paramLabel = "PORT",
            description = "Node k also speaks the Redis protocol, on PORT+k; 0 for free ports.")
    Integer redis;

    @Option(
            names = "--bind",
            paramLabel = "HOST",
            defaultValue = "127.0.0.1",
            description = "The listen address of the public ports (default: 127.0.0.1).")
    String bind;

    @Option(
            names = "--admin-bind",
            paramLabel = "HOST",
            defaultValue = "127.0.0.1",
            description =
                    "The listen address of the admin ports (default: 127.0.0.1). In a container, the console needs it.")
    String adminBind;

    @Option(
            names = "--insecure",
            description = "Allow a --bind or --admin-bind other than loopback, although nobody is authenticated.")
    boolean insecure;

    @Option(names = "--wan", description = "Simulate intercontinental latency between the regions.")
    boolean wideArea;

    @Option(names = "--quiet-start", description = "Send no simulated likes to the posts named dev-….")
    boolean quietStart;

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description =
                    "Change a node setting on every node, and on the gateways if they have it too. May be repeated.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Override
    protected int run(Output output) {
        check();
        warnOfNodesLeftOut(output);
        try (Logs logs = Logs.inBackground(output.isVerbose(), settings);
                LocalCluster cluster = new LocalCluster(data, settings)) {
            shell.stop().onStop(logs::finish);
            shell.stop().onStop(cluster::close);
            Hosts hosts = new Hosts(bind, adminBind, insecure);
            if (cells == null) {
                cluster.start(regions, nodesPerRegion, hosts, ports(), shell.time());
            } else {
                List<String> names =
                        IntStream.range(0, cells).mapToObj(DevCommand::cellName).toList();
                cluster.startCells(names, regions, nodesPerRegion, hosts, ports(), shell.time());
            }
            if (wideArea) {
                addWideAreaDelays(cluster.nodes());
            }
            // The nodes' logs are hidden, and without keys nobody can sign in.
            cluster.nodes().get(0).server().view().warnings().stream()
                    .filter(warning -> warning.startsWith("jwt-"))
                    .forEach(output::warning);
            run(cluster, output);
        }
        return ExitCode.OK;
    }

    /** With cells, each region also needs ports for its gateway and for a node that splits a cell. */
    private Ports ports() {
        int perRegion = cells == null ? nodesPerRegion : cells * nodesPerRegion + 2;
        return Ports.of(port, regions.size() * perRegion).withRedis(redis);
    }

    /** @param number from 0 */
    private static String cellName(int number) {
        return Character.toString('a' + number);
    }

    private void run(LocalCluster cluster, Output output) {
        List<LocalNode> nodes = cluster.nodes().stream()
                .sorted(Comparator.comparing(LocalNode::cell).thenComparingInt(node -> regions.indexOf(node.region())))
                .toList();
        List<String> urls = cells == null
                ? nodes.stream().map(LocalNode::http).toList()
                : cluster.gateways().stream().map(LocalGateway::http).toList();
        try (BackgroundTraffic trickle = quietStart ? null : new BackgroundTraffic(urls, shell.time())) {
            if (trickle != null) {
                shell.stop().onStop(trickle::close);
            }
            if (output.isJson()) {
                output.json(new Ready(true, nodes, cluster.gateways()));
            } else if (cells == null) {
                announce(nodes, output);
            } else {
                announceCells(cluster, nodes, output);
            }
            shell.stop().await();
        }
    }

    private void announce(List<LocalNode> nodes, Output output) {
        Table table = new Table("REGION", "NODE", "HTTP", "ADMIN", "GOSSIP");
        nodes.forEach(node -> table.row(node.region(), node.name(), node.http(), node.admin(), node.gossip()));
        output.table(table);
        output.line("");
        if (redis != null) {
            Table ports = new Table("NODE", "REDIS");
            nodes.forEach(node -> ports.row(node.name(), node.redis().orElseThrow()));
            output.table(ports);
            output.line("");
        }
        printFirstSteps(nodes.get(0).http(), output);
        linesToPartition(nodes).forEach(output::line);
        output.line("ready");
    }

    private void announceCells(LocalCluster cluster, List<LocalNode> nodes, Output output) {
        List<LocalGateway> gateways = cluster.gateways();
        Table front = new Table("REGION", "GATEWAY", "ADMIN", redis == null ? "" : "REDIS");
        gateways.forEach(each ->
                front.row(each.region(), each.http(), each.admin(), each.redis().orElse("")));
        output.table(front);
        output.line("");
        Table behind = new Table("CELL", "NODE", "HTTP", "ADMIN", "GOSSIP");
        nodes.forEach(node -> behind.row(node.cell(), node.name(), node.http(), node.admin(), node.gossip()));
        output.table(behind);
        output.line("");
        LocalGateway first = gateways.get(0);
        printFirstSteps(first.http(), output);
        output.line(Shell.program() + " count " + POST + " --url "
                + gateways.get(gateways.size() - 1).http());
        output.line(Shell.program() + " status --admin " + first.admin());
        output.line("");
        linesToSplit(cluster).forEach(output::line);
        output.line("ready");
    }

    private void printFirstSteps(String url, Output output) {
        output.line("Console:        " + url + "/");
        output.line("Example page:   " + url + "/example");
        output.line("API reference:  " + url + "/docs");
        output.line("");
        linesToLike(url).forEach(output::line);
    }

    /** Returns the commands that move half of the first cell's users to a new cell. */
    private List<String> linesToSplit(LocalCluster cluster) {
        String old = cellName(0);
        String fresh = cellName(cells);
        Ports free = ports().after(regions.size() + cluster.nodes().size());
        List<String> lines = new ArrayList<>();
        lines.add("To split the cell " + old + ", start these nodes, each in its own terminal. When they are ready, run"
                + " the last command.");
        for (int k = 0; k < regions.size(); k++) {
            String name = fresh + "-" + LocalCluster.nodeName(regions.get(k), 1);
            lines.add("%s node --cluster %s --cell %s --region %s --name %s --data %s --peer %s"
                            .formatted(
                                    Shell.program(),
                                    LocalCluster.clusterName(old),
                                    fresh,
                                    regions.get(k),
                                    name,
                                    cluster.directory().resolve("by-hand." + name),
                                    cluster.nodes(old).get(k).gossip())
                    + " --http 127.0.0.1:" + free.http(k) + " --admin 127.0.0.1:" + free.admin(k)
                    + " --gossip 127.0.0.1:" + free.gossip(k)
                    + " --features " + settings.getOrDefault("features", "all")
                    + (settings.containsKey("acks") ? " --acks " + settings.get("acks") : ""));
        }
        lines.add(Shell.program() + " cells split --into " + fresh + " --admin "
                + cluster.nodes(old).get(0).admin()
                + IntStream.range(0, regions.size())
                        .mapToObj(k -> " --cell-url " + (port == 0 ? "ADMIN-URL" : "http://127.0.0.1:" + free.admin(k)))
                        .collect(Collectors.joining()));
        return lines;
    }

    /** Returns the commands that like a post. If the nodes require a token, it also serves the commands after them. */
    private List<String> linesToLike(String url) {
        String like = Shell.program() + " like " + POST;
        if (settings.getOrDefault("auth", LocalCluster.defaultAuth(settings)).contains("none")) {
            return List.of(like + " --user you --url " + url);
        }
        String secret = settings.get("jwt-secret-file");
        String claims = Stream.of("issuer", "audience")
                .filter(claim -> settings.containsKey("jwt-" + claim))
                .map(claim -> " --" + claim + " " + settings.get("jwt-" + claim).replaceFirst(",.*", ""))
                .collect(Collectors.joining());
        return List.of(
                secret == null
                        ? "# set LIKEWISE_TOKEN to a token with the scope inspect"
                        : "export LIKEWISE_TOKEN=$(%s token --user you --scope inspect --secret-file %s%s)"
                                .formatted(Shell.program(), secret, claims),
                like + " --url " + url);
    }

    /** Returns the commands that partition the last region for 30 seconds, and watch it catch up. */
    private List<String> linesToPartition(List<LocalNode> nodes) {
        String program = Shell.program();
        String last = regions.get(regions.size() - 1);
        String admins = nodes.stream()
                .filter(node -> node.region().equals(last))
                .map(node -> " --admin " + node.admin())
                .collect(Collectors.joining());
        // Partition the links to all other regions, because a third region would relay the deltas. If there is only one
        // region, partition its nodes from each other.
        String partition = regions.stream()
                .filter(region -> !region.equals(last) || (regions.size() == 1 && nodesPerRegion > 1))
                .map(region -> program + " fault " + region + " --partition --for 30s" + admins)
                .collect(Collectors.joining(" && "));
        String urls = nodes.stream().map(node -> " --url " + node.http()).collect(Collectors.joining());
        return List.of(
                partition.isEmpty() ? "# one region has no links to partition" : partition,
                program + " vector " + POST + " --watch" + urls);
    }

    @JsonInclude(NON_EMPTY)
    private record Ready(boolean ready, List<LocalNode> nodes, List<LocalGateway> gateways) {}

    private void check() {
        if (regions.size() > REGIONS_MAX || new HashSet<>(regions).size() < regions.size()) {
            throw Failure.usage("--regions: " + String.join(",", regions) + " (expected: 1 to " + REGIONS_MAX
                    + " different regions)");
        }
        for (String region : regions) {
            if (!REGION.matcher(region).matches()) {
                throw Failure.usage(
                        "--regions: '" + region + "' (expected: names of 1 to 30 of the characters a-z, 0-9 and"
                                + " '-', with commas between)");
            }
        }
        if (nodesPerRegion < 1 || nodesPerRegion > NODES_PER_REGION_MAX) {
            throw Failure.usage("--nodes: " + nodesPerRegion + " (expected: 1 to " + NODES_PER_REGION_MAX + ")");
        }
        if (cells != null) {
            checkCells();
        }
        // Link faults and the console accept a region name or a node name in the same argument.
        for (String region : regions) {
            for (int number = 1; number <= nodesPerRegion; number++) {
                String node = LocalCluster.nodeName(region, number);
                if (regions.contains(node)) {
                    throw Failure.usage(
                            "--regions: '" + node + "' is a node of " + region + " (expected: another name)");
                }
            }
        }
    }

    private void checkCells() {
        if (cells < 1 || cells > CELLS_MAX) {
            throw Failure.usage("--cells: " + cells + " (expected: 1 to " + CELLS_MAX + ")");
        }
        if (regions.stream().anyMatch(region -> region.length() > REGION_OF_CELL_CHARS_MAX)) {
            throw Failure.usage("--regions: " + String.join(",", regions)
                    + " (expected: with --cells, names of at most " + REGION_OF_CELL_CHARS_MAX + " characters)");
        }
        // The cell map in the existing data has already assigned the users.
        long before = IntStream.range(0, CELLS_MAX)
                .filter(number -> data != null && Files.exists(data.resolve(cellName(number) + "-" + regions.get(0))))
                .count();
        if (before != 0 && before != cells) {
            throw Failure.usage(
                    "--cells: " + cells + " (expected: " + before + ", as in " + data + ", or another --data)");
        }
    }

    private void warnOfNodesLeftOut(Output output) {
        for (String region : regions) {
            String prefix = cells == null ? "" : cellName(0) + "-";
            if (data != null
                    && Files.exists(data.resolve(prefix + LocalCluster.directoryName(region, nodesPerRegion + 1)))) {
                output.warning(data + " also holds " + prefix + LocalCluster.nodeName(region, nodesPerRegion + 1)
                        + ", and counts wait for that node: raise --nodes, or retire it and delete its directory");
            }
        }
    }

    private static void addWideAreaDelays(List<LocalNode> nodes) {
        for (LocalNode from : nodes) {
            for (LocalNode to : nodes) {
                if (from.cell().equals(to.cell()) && !from.region().equals(to.region())) {
                    from.server()
                            .faults()
                            .orElseThrow()
                            .putLinkFault(to.name(), delay(oneWayMillis(from.region(), to.region())));
                }
            }
        }
    }

    static long oneWayMillis(String a, String b) {
        String pair = a.compareTo(b) < 0 ? a + " " + b : b + " " + a;
        return ONE_WAY_MILLIS.getOrDefault(pair, ONE_WAY_DEFAULT_MILLIS);
    }

    /** Delays only outgoing frames, because both ends of a link get this fault. */
    private static LinkFault delay(long millis) {
        return new LinkFault(LinkFault.Direction.OUT, LinkFault.State.OPEN, millis, millis / 10, 0, 0, 0);
    }

    /** Sends a few simulated taps per second, so that there is something to see. */
    private static final class BackgroundTraffic implements AutoCloseable {
        private static final List<String> POSTS = List.of("dev-sunrise", "dev-cats", "dev-release", "dev-lunch");
        private static final int USERS = 500;
        private static final int PAUSE_MILLIS_MAX = 600;
        private static final int LIKES_OF_TEN = 9;

        private final List<NodeClient> nodes;
        private final Time time;
        private final SplittableRandom random = new SplittableRandom();
        private final Thread thread = new Thread(this::run, "trickle");

        BackgroundTraffic(List<String> urls, Time time) {
            this.nodes = urls.stream()
                    .map(url -> NodeClient.builder(url)
                            .timeout(Duration.ofSeconds(2))
                            .build())
                    .toList();
            this.time = time;
            thread.setDaemon(true);
            thread.start();
        }

        private void run() {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    tap();
                } catch (LikewiseException e) {
                    // The nodes are stopping or busy, and a simulated tap may be lost.
                }
                time.pause(Duration.ofMillis(random.nextInt(1, PAUSE_MILLIS_MAX)));
            }
        }

        private void tap() {
            NodeClient node = nodes.get(random.nextInt(nodes.size()));
            // The smaller of two draws: earlier posts are liked more.
            String post = POSTS.get(Math.min(random.nextInt(POSTS.size()), random.nextInt(POSTS.size())));
            node.as("dev-user-" + random.nextInt(USERS))
                    .tap(random.nextInt(10) < LIKES_OF_TEN ? Tap.like(post) : Tap.unlike(post));
        }

        @Override
        public void close() {
            thread.interrupt();
        }
    }
}
