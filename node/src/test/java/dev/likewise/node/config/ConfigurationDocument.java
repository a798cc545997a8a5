package dev.likewise.node.config;

import dev.likewise.node.config.Settings.AccessSettings;
import dev.likewise.node.config.Settings.AuditSettings;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.config.Settings.JwtSettings;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.config.Settings.LogSettings;
import dev.likewise.node.config.Settings.NodeSettings;
import dev.likewise.node.config.Settings.ReplicationSettings;
import dev.likewise.node.config.Settings.ServingSettings;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.config.Settings.TlsSettings;
import dev.likewise.node.config.Settings.VisitorSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes {@code docs/configuration.md}. */
final class ConfigurationDocument {
    private static final String HEAD = """
            # Configuration

            <!-- Written by ConfigurationDocument: change Settings.java, then run
                 mvn -pl node -am test -Dtest=ConfigurationDocumentTest -Dtest.args=-Dregenerate=true -->

            There are three ways to give a setting. The first that gives it wins:

            1. on the command line, `--name value` (`--found` alone means `--found true`);
            2. in the environment, `LIKEWISE_NAME`: upper case, `_` for `-`;
            3. in a properties file named by `--config FILE` or `LIKEWISE_CONFIG`: `name=value`, in UTF-8.

            A setting that may be repeated takes `--peer a:1 --peer b:1`, or a list with commas. A duration is a number and `ms`,
            `s`, `m` (or `min`), `h` or `d`, as in the options of commands. A size is a number and `KiB`, `MiB` or `GiB`, or a number of bytes. An unknown name, a wrong
            value or an impossible combination stops the start with exit code 2.
            `likewise node --print-config` prints the effective settings as a file that
            `--config` reads. Settings without a value are comments in it.

            Client commands read `LIKEWISE_ADMIN` too, as a URL. A node takes `host:port` from it and ignores a value with `://`.
            Clients take both forms. Where nodes and clients share an environment, set a URL for the clients, and give the node
            `--admin`, or `admin=` in its file.

            By default only this machine can reach a node. Another `http` address needs `auth jwt` or `auth visitor`, another
            `admin` address `admin-token-file`, another `gossip` address `gossip-tls-cert-file`. `--insecure` allows them without,
            and the log says so. Secrets are given as files, so that only the files' names are printed.
            """;

    private static final Map<Class<?>, String> HEADINGS = Map.ofEntries(
            Map.entry(NodeSettings.class, "The node and its addresses"),
            Map.entry(AccessSettings.class, "Access"),
            Map.entry(JwtSettings.class, "Signed tokens"),
            Map.entry(VisitorSettings.class, "Visitors without accounts"),
            Map.entry(NewPostSettings.class, "New posts"),
            Map.entry(TlsSettings.class, "Certificates"),
            Map.entry(EngineSettings.class, "Writing taps"),
            Map.entry(StoreSettings.class, "Memory and disk"),
            Map.entry(AuditSettings.class, "Audits"),
            Map.entry(ReplicationSettings.class, "Replication"),
            Map.entry(ServingSettings.class, "Serving HTTP"),
            Map.entry(LiveSettings.class, "Live counts"),
            Map.entry(CommentSettings.class, "Comments and reactions"),
            Map.entry(AudienceSettings.class, "Viewers and trending posts"),
            Map.entry(LogSettings.class, "Logs"));

    private ConfigurationDocument() {}

    /** The whole document. */
    static String text() {
        StringBuilder out = new StringBuilder(HEAD);
        NodeConfig.parts().forEach(part -> {
            out.append("\n## ")
                    .append(HEADINGS.get(part))
                    .append("\n\n| setting | value | default | meaning |\n|---|---|---|---|\n");
            SettingItem.of(part).stream()
                    .filter(item -> !item.setting().fixed())
                    .forEach(item -> out.append(row(item)));
        });
        gateways(out);
        return out.toString();
    }

    private static void gateways(StringBuilder out) {
        List<SettingItem> own = SettingItem.of(GatewayConfig.GatewaySettings.class);
        out.append("\n## Gateways\n\n`likewise gateway` reads its settings in the same three ways. It ignores"
                + " `LIKEWISE_DATA` and `LIKEWISE_GOSSIP`, which the image sets for nodes. Only a gateway has"
                + " these settings:\n\n| setting | value | default | meaning |\n|---|---|---|---|\n");
        own.forEach(item -> out.append(row(item)));
        out.append(GatewayConfig.ITEMS.keySet().stream()
                .filter(NodeConfig.ITEMS::containsKey)
                .filter(name -> !NodeConfig.ITEMS.get(name).setting().fixed())
                .sorted()
                .collect(Collectors.joining("`, `", "\nIt also has these settings of a node: `", "`.\n")));
        out.append(
                "\nTwo defaults differ from a node's: `name` is `gateway`, and `read-threads` is one for each 32 MiB of"
                        + " heap, from 4 to 64.\n");
    }

    private static String row(SettingItem item) {
        return "| `" + item.name() + "` | " + item.expected().replace("|", "\\|")
                + (item.isRepeatable() ? "; may be repeated" : "") + " | " + defaultOf(item) + " | "
                + item.setting().help() + " |\n";
    }

    private static String defaultOf(SettingItem item) {
        String value = item.setting().value();
        if (value.isEmpty()) {
            return item.isRequired() ? "required" : "none";
        }
        return item.dependsOnMachine() ? value : "`" + value + "`";
    }
}
