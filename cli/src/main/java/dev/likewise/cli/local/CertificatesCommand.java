package dev.likewise.cli.local;

import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.node.security.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code likewise certificates}. */
@Command(
        name = "certificates",
        description = "Issues a certificate for the gossip and admin ports of each node. The first run also creates the"
                + " certificate authority, as ca.pem and ca.key. Copy the directory REGION/NAME to the node's keys-dir,"
                + " and keep ca.key off the nodes.",
        footer = {
            "",
            "To add a node or renew its certificate, run the command again with the same --dir.",
            "",
            "Examples:",
            "  likewise certificates --cluster prod --dir keys eu/eu-1=10.1.0.11 us/us-1=10.2.0.11",
            "  likewise certificates --cluster prod --dir keys eu/eu-2=10.1.0.12,eu-2.internal.example"
        })
public final class CertificatesCommand extends BaseCommand {
    private static final String ID = "[a-z0-9-]{1,32}";
    private static final Pattern NODE = Pattern.compile("((" + ID + ")/" + ID + ")=(.*)");
    private static final int DAYS_MAX = 3_650;

    @Parameters(
            paramLabel = "NODE",
            arity = "1..*",
            description = "REGION/NAME=HOST[,HOST]..., with the IP addresses or host names of the node's admin port.")
    List<String> nodes;

    @Option(names = "--cluster", paramLabel = "NAME", required = true, description = "The nodes' setting cluster.")
    String cluster;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            required = true,
            description = "The directory of the certificate authority, which is created if it does not exist.")
    Path directory;

    @Option(names = "--days", paramLabel = "N", description = "How long the certificates are valid. Default: 365.")
    int days = 365;

    private record Request(String region, List<String> hosts) {}

    private record Issued(String node, String directory, String expires) {}

    @Override
    protected int run(Output output) {
        if (!cluster.matches(ID)) {
            throw Failure.usage("--cluster: " + cluster + " (expected: 1 to 32 of the characters a-z, 0-9 and '-')");
        }
        if (days < 1 || days > DAYS_MAX) {
            throw Failure.usage("--days: " + days + " (expected: 1 to " + DAYS_MAX + ")");
        }
        Map<String, Request> requests = requests();
        List<Issued> issued = new ArrayList<>();
        try {
            CertificateAuthority authority = new CertificateAuthority(directory);
            if (authority.createIfMissing(cluster)) {
                output.note("created a certificate authority in " + directory + ": keep its ca.key secret");
            }
            for (Map.Entry<String, Request> node : requests.entrySet()) {
                Path target = directory.resolve(node.getKey());
                Request request = node.getValue();
                Instant expires = authority.issue(cluster, request.region(), request.hosts(), days, target);
                issued.add(new Issued(node.getKey(), target.toString(), expires.toString()));
            }
        } catch (IOException e) {
            throw Failure.usage(e.getMessage(), e);
        }
        List<String> lines = issued.stream()
                .map(node -> node.directory() + ": valid until " + node.expires())
                .toList();
        output.result(Map.of("certificates", issued), String.join("\n", lines));
        return ExitCode.OK;
    }

    /** Parses all arguments before anything is written. */
    private Map<String, Request> requests() {
        Map<String, Request> requests = new LinkedHashMap<>();
        for (String node : nodes) {
            Matcher parts = NODE.matcher(node);
            List<String> hosts = parts.matches() ? List.of(parts.group(3).split(",", -1)) : List.of("");
            if (!hosts.stream().allMatch(CertificateAuthority::isHost)) {
                throw Failure.usage("'" + node + "' is not a node (expected: like eu/eu-1=10.1.0.11 or"
                        + " eu/eu-1=eu-1.example, without a port)");
            }
            if (requests.put(parts.group(1), new Request(parts.group(2), hosts)) != null) {
                throw Failure.usage(parts.group(1) + " is given twice: separate its hosts with commas");
            }
        }
        return requests;
    }
}
