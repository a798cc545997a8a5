package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.node.Gateway;
import dev.likewise.node.Node.LocalRegions;
import dev.likewise.node.Preflight;
import dev.likewise.node.config.ApiSettings.TlsSettings;
import dev.likewise.node.config.GatewayConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** {@code likewise gateway}. */
@Command(
        name = "gateway",
        customSynopsis = "likewise gateway --region R --cell-url CELL=URL... [--http H:P] [--admin H:P]%n"
                + "                 [--config FILE] [--SETTING VALUE]...",
        description = {
            "Serves clients in front of several cells, until Ctrl-C (preview). Holds no data.",
            "Prints 'ready' when it accepts requests.",
            "",
            "  --region R               its region, like us; it prefers the nodes there",
            "  --cell-url CELL=URL      a cell, and the admin port of one of its nodes; once for each node",
            "  --cell-token-file FILE   the token for the nodes' admin ports",
            "  --http H:P               the public port's address (default: 127.0.0.1:8080)",
            "  --admin H:P              the admin port's address (default: 127.0.0.1:7080)",
            "  --config FILE            a file of name=value lines",
            "",
            "docs/reference/configuration.md lists all settings. The command line overrides"
                    + " the environment (LIKEWISE_NAME), which overrides the file."
        },
        footer = {
            "",
            "Examples:",
            "  likewise gateway --region us --cell-url a=http://a-us:7080 --cell-url b=http://b-us:7080",
            "  likewise gateway --config gateway.properties --print-config"
        })
public final class GatewayCommand extends BaseCommand {
    private static final Duration PAUSE = Duration.ofMillis(20);

    @Option(names = "--print-config", description = "Print the effective settings, with secrets masked, and exit.")
    boolean printConfig;

    @Option(
            names = "--check",
            description =
                    "Validate the settings, keys and certificates, and exit. Changes nothing, and also works while the gateway is running.")
    boolean check;

    @Unmatched
    List<String> settings = new ArrayList<>();

    @Override
    protected int run(Output output) {
        rejectUnless(!check, "with --check", "--print-config");
        GatewayConfig config = config();
        if (check) {
            NodeCommand.printValid(check(config), output);
            return ExitCode.OK;
        }
        if (printConfig) {
            NodeCommand.print(config.effective(), output);
            return ExitCode.OK;
        }
        try (Logs logs = Logs.of(config.log(), config.region(), config.name());
                Gateway gateway = start(config, Optional.empty())) {
            shell.stop().onStop(logs::finish);
            shell.stop().onStop(gateway::close);
            Preflight.warnings(config).forEach(LoggerFactory.getLogger(Preflight.class)::warn);
            while (!gateway.status().ready() && !Thread.currentThread().isInterrupted()) {
                shell.time().pause(PAUSE);
            }
            output.result(ready(gateway, config.api().tls()), "ready");
            shell.stop().await();
        }
        return ExitCode.OK;
    }

    private GatewayConfig config() {
        try {
            return GatewayConfig.parse(NodeCommand.flags(settings), NodeCommand.environment(shell));
        } catch (IllegalArgumentException e) {
            throw Failure.usage(e.getMessage() + ": see 'likewise gateway --help'", e);
        }
    }

    private static List<String> check(GatewayConfig config) {
        try {
            return Preflight.check(config);
        } catch (IOException | IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    /** Starts a gateway; see {@link NodeCommand#start}. */
    static Gateway start(GatewayConfig config, Optional<LocalRegions> console) {
        try {
            return console.isPresent() ? Gateway.start(config, console.get()) : Gateway.start(config);
        } catch (IOException | IllegalArgumentException e) {
            throw Failure.usage(e.getMessage(), e);
        }
    }

    private static Map<String, Object> ready(Gateway gateway, TlsSettings tls) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ready", true);
        json.put("http", NodeCommand.url(gateway.httpAddress(), tls.http().isPresent()));
        json.put("admin", NodeCommand.url(gateway.adminAddress(), tls.admin().isPresent()));
        gateway.redisAddress().ifPresent(address -> json.put("redis", NodeCommand.text(address)));
        return json;
    }
}
