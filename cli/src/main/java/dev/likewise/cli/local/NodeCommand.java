package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Time;
import dev.likewise.node.Node;
import dev.likewise.node.Node.LocalRegions;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.Preflight;
import dev.likewise.node.config.ApiSettings.TlsSettings;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.replication.store.StoreException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** {@code likewise node}. */
@Command(
        name = "node",
        customSynopsis = "likewise node --cluster NAME --region R --name N --data DIR [--http H:P] [--admin H:P]%n"
                + "              [--gossip H:P] [--peer H:P]... [--config FILE] [--SETTING VALUE]...",
        description = {
            "Runs one node in the foreground until Ctrl-C. Prints 'ready' when it accepts requests.",
            "",
            "  --cluster NAME   the cluster that it belongs to",
            "  --region R       its region, like us",
            "  --name N         its name in the region, like us-1",
            "  --data DIR       its persistent data directory; an empty one needs --peer, or one run with --init",
            "  --http H:P       the public port's address (default: 127.0.0.1:8080)",
            "  --admin H:P      the admin port's address (default: 127.0.0.1:7080)",
            "  --gossip H:P     the gossip port's address (default: 127.0.0.1:9080)",
            "  --peer H:P       gossip address of another node; may be given several times",
            "  --config FILE    a file of name=value lines",
            "",
            "docs/reference/configuration.md lists all settings. The command line overrides"
                    + " the environment (LIKEWISE_NAME), which overrides the file."
        },
        footer = {
            "",
            "Examples:",
            "  likewise node --cluster demo --region us --name us-1 --data ~/likewise/us --init",
            "  likewise node --cluster demo --region us --name us-1 --data ~/likewise/us",
            "  likewise node --config eu.properties --http 127.0.0.1:8081 --peer 127.0.0.1:9080",
            "  likewise node --config eu.properties --check",
            "  likewise node --config eu.properties --print-config"
        })
public final class NodeCommand extends BaseCommand {
    private static final String ADMIN_VARIABLE = "LIKEWISE_ADMIN";

    private static final Duration PAUSE = Duration.ofMillis(20);

    @Option(names = "--print-config", description = "Print the effective settings, with secrets masked, and exit.")
    boolean printConfig;

    @Option(
            names = "--check",
            description =
                    "Validate the settings, keys, certificates and data directory, and exit. Changes nothing, and also works while the node is running.")
    boolean check;

    @Option(
            names = "--init",
            description =
                    "Found a new cluster with this node as its first member, and exit. Run it once, for one node, and"
                            + " then start that node without it. All other nodes join through --peer.")
    boolean init;

    @Unmatched
    List<String> settings = new ArrayList<>();

    @Override
    protected int run(Output output) {
        rejectUnless(!check, "with --check", "--print-config", "--init");
        rejectUnless(!init, "with --init", "--print-config");
        NodeConfig config = config();
        if (init) {
            List<String> warnings = translate(config, () -> Preflight.checkSettings(config));
            found(config);
            printValid(warnings, output, "initialized " + config.data() + " for a new cluster: now start the node");
        } else if (check) {
            printValid(translate(config, () -> Preflight.check(config)), output);
        } else if (printConfig) {
            print(config.effective(), output);
        } else {
            run(config, output);
        }
        return ExitCode.OK;
    }

    private NodeConfig config() {
        try {
            return NodeConfig.parse(flags(settings), environment(shell));
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage() + ": see 'likewise node --help'", e);
        }
    }

    /** {@code LIKEWISE_ADMIN} is a URL for client commands, but an address for nodes. A node ignores a URL. */
    static Map<String, String> environment(Shell shell) {
        Map<String, String> environment = new LinkedHashMap<>(shell.environment());
        if (environment.getOrDefault(ADMIN_VARIABLE, "").contains("://")) {
            environment.remove(ADMIN_VARIABLE);
        }
        return environment;
    }

    /** @throws Failure if the directory belongs to a cluster, or the disk fails */
    static void found(NodeConfig config) {
        translate(config, () -> {
            Node.initialize(config);
            return null;
        });
    }

    static void printValid(List<String> warnings, Output output) {
        printValid(warnings, output, "the configuration is valid");
    }

    private static void printValid(List<String> warnings, Output output, String result) {
        if (!output.isJson()) {
            warnings.forEach(warning -> output.line("warning: " + warning));
        }
        output.result(new TreeMap<>(Map.of("valid", true, "warnings", warnings)), result);
    }

    static void print(Map<String, String> settings, Output output) {
        if (output.isJson()) {
            output.json(settings);
        } else {
            settings.forEach((name, value) -> output.line(settingLine(name, value)));
        }
    }

    /** A line of a settings file. A setting without a value becomes a comment. */
    private static String settingLine(String name, String value) {
        return value.isEmpty() ? "# " + name + "=" : name + "=" + value;
    }

    private void run(NodeConfig config, Output output) {
        try (Logs logs = Logs.of(config.settings().log(), config.region(), config.name());
                Node node = start(config, Optional.empty())) {
            shell.stop().onStop(logs::finish);
            shell.stop().onStop(node::close);
            Preflight.warnings(config).forEach(LoggerFactory.getLogger(Preflight.class)::warn);
            awaitReady(node::notReady, shell.time());
            output.result(ready(node, config.api().tls()), "ready");
            shell.stop().await();
        }
    }

    private static Map<String, Object> ready(Node node, TlsSettings tls) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ready", true);
        json.put("replica", node.view().self());
        json.put("http", url(node.httpAddress(), tls.http().isPresent()));
        json.put("admin", url(node.adminAddress(), tls.admin().isPresent()));
        json.put("gossip", text(node.gossipAddress()));
        return json;
    }

    /**
     * Parses {@code --name value}, {@code --name=value} and {@code --name} into values by name. A name alone has no
     * values, which means true.
     *
     * @throws Failure if a word belongs to no name
     */
    static Map<String, List<String>> flags(List<String> words) {
        Map<String, List<String>> flags = new TreeMap<>();
        String open = null;
        for (String word : words) {
            if (word.startsWith("--")) {
                int equals = word.indexOf('=');
                open = word.substring(2, equals < 0 ? word.length() : equals);
                flags.computeIfAbsent(open, name -> new ArrayList<>());
                if (equals >= 0) {
                    flags.get(open).add(word.substring(equals + 1));
                    open = null;
                }
            } else if (open == null) {
                throw Failure.usage("'" + word + "' is an unexpected argument (expected: --name value)");
            } else {
                flags.get(open).add(word);
                open = null;
            }
        }
        return flags;
    }

    /**
     * Starts a node.
     *
     * @param console the regions that this node's console shows; empty for no console
     * @throws Failure if the settings do not fit the machine or the data, or the disk fails
     */
    static Node start(NodeConfig config, Optional<LocalRegions> console) {
        return translate(config, () -> console.isPresent() ? Node.start(config, console.get()) : Node.start(config));
    }

    /** Turns a node's errors into those of the command. */
    private static <T> T translate(NodeConfig config, Supplier<T> action) {
        try {
            return action.get();
        } catch (StartException e) {
            throw Failure.usage(e.getMessage(), e);
        } catch (StoreException e) {
            throw new Failure(
                    ExitCode.BUG, "the disk under " + config.data() + " fails (" + e.getMessage() + "): check it", e);
        }
    }

    /** Waits until a node has no reason left not to serve. A new node first fetches its cluster's data. */
    static void awaitReady(Supplier<Optional<String>> notReady, Time time) {
        while (notReady.get().isPresent() && !Thread.currentThread().isInterrupted()) {
            time.pause(PAUSE);
        }
    }

    static String url(InetSocketAddress address, boolean tls) {
        return (tls ? "https://" : "http://") + text(address);
    }

    /** {@code host:port} for a client on this machine. */
    static String text(InetSocketAddress address) {
        String host = address.getAddress().isAnyLocalAddress()
                ? "127.0.0.1"
                : address.getAddress().getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }
}
