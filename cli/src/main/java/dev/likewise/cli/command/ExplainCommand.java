package dev.likewise.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.base.TokenOption;
import dev.likewise.cli.base.UrlOption;
import dev.likewise.cli.client.NodeNames;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.NodeClient;
import dev.likewise.client.NodeClient.LikeState;
import dev.likewise.client.NodeResponse;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Stamp;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code likewise explain}. */
@Command(
        name = "explain",
        description = "Shows one like on each node: its last tap and the replicas that counted it. Explains which tap"
                + " wins and why. Exits with status 1 if the nodes disagree.",
        footer = {
            "",
            "Nodes with auth jwt need a token with the scopes inspect and likers:read.",
            "",
            "Examples:",
            "  likewise explain p1 u1",
            "  likewise explain p1 u1 --url http://127.0.0.1:8080 --url http://127.0.0.1:8081",
            "  likewise explain p1 u1 --json --url http://127.0.0.1:8082"
        })
public final class ExplainCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "POST", description = "The post.")
    String post;

    @Parameters(index = "1", paramLabel = "USER", description = "The user.")
    String element;

    @Mixin
    UrlOption urls;

    @Mixin
    TokenOption identity;

    @Override
    protected int run(Output output) {
        checkId("post", post);
        checkId("user", element);
        List<NodeClient> nodes = urls.nodes(identity);
        Survey<LikeState> survey = Survey.of(nodes, node -> node.register(post, element));
        NodeNames.requireDistinct(survey.responses(), NodeResponse::label);
        Registers registers = new Registers(
                NodeNames.labels(survey.responses()),
                survey.responses().stream().map(NodeResponse::value).toList());
        if (output.isJson()) {
            output.json(json(survey, registers));
        } else {
            print(survey, registers, output);
            if (survey.isComplete() && !registers.winner().present()) {
                noteBaseCount(baseCount(nodes.get(0), post), output);
            }
        }
        survey.failIfIncomplete();
        return registers.agree() ? ExitCode.OK : ExitCode.NO;
    }

    /** Returns the base count of a post, or 0 if the node does not show it to this caller. */
    public static long baseCount(NodeClient node, String post) {
        try {
            return node.vector(post).value().baseCount();
        } catch (Rejected e) {
            if (e.isTemporary()) {
                throw e;
            }
            return 0;
        }
    }

    private void noteBaseCount(long base, Output output) {
        if (base > 0) {
            output.note(Text.printable(post) + " has a base count of " + Text.grouped(base)
                    + ": likes that were imported without users. An old like of this user may be among them");
        }
    }

    private void print(Survey<LikeState> survey, Registers registers, Output output) {
        Table table = new Table("NODE", "STATE", "TAPPED", "", "BY", "COUNTED BY", "");
        for (int i = 0; i < registers.nodes().size(); i++) {
            LikeState register = registers.registers().get(i);
            Optional<Stamp> stamp = register.stamp();
            table.row(
                    registers.nodes().get(i),
                    stamp.isEmpty() ? "never tapped" : register.present() ? "liked" : "not liked",
                    register.at().map(Text::time).orElse(""),
                    stamp.map(ExplainCommand::stampDetail).orElse(""),
                    stamp.map(one -> one.replica().toString()).orElse(""),
                    credits(register),
                    registers.agree() ? "" : registers.wins(i) ? "wins" : "loses");
        }
        output.table(table);
        survey.printMissing(output);
        output.line(Text.printable(registers.explanation(post, element)));
        if (registers.nodes().size() > 1) {
            output.verdict(
                    registers.agree() && survey.isComplete(),
                    registers.agree()
                            ? (survey.isComplete() ? "all " : "the other ")
                                    + registers.nodes().size() + " nodes agree"
                            : "the nodes differ");
        }
    }

    /** Formats the parts of a stamp that the printed time omits: the microseconds and the logical counter. */
    private static String stampDetail(Stamp stamp) {
        return "+" + stamp.time().micros() % 1000 + " µs #" + stamp.time().counter();
    }

    private static String credits(LikeState register) {
        return register.credits().isEmpty()
                ? "nobody"
                : register.credits().entrySet().stream()
                        .map(credit -> credit.getKey() + " " + (credit.getValue() < 0 ? "−" : "+")
                                + Math.abs(credit.getValue()))
                        .collect(Collectors.joining(", "));
    }

    private Map<String, Object> json(Survey<LikeState> survey, Registers registers) {
        record Node(URI url, String region, String node, boolean wins, JsonNode register) {}
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < registers.nodes().size(); i++) {
            NodeResponse<LikeState> response = survey.responses().get(i);
            nodes.add(new Node(response.url(), response.region(), response.node(), registers.wins(i), response.body()));
        }
        LikeState winner = registers.winner();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("post", post);
        json.put("user", element);
        json.put("agree", registers.agree() && survey.isComplete());
        json.put("present", winner.present());
        json.put("version", winner.stamp().map(Stamp::toString).orElse(null));
        json.put("why", registers.explanation(post, element));
        json.put("nodes", nodes);
        json.put("unreachable", survey.missing());
        return json;
    }

    /**
     * The registers of one like on several nodes. The register with the largest stamp wins as a whole, see {@code
     * docs/internals/counting.md}.
     *
     * @param nodes the names of the nodes, at least one
     * @param registers the register of each node, in the same order
     */
    private record Registers(List<String> nodes, List<LikeState> registers) {
        private static final long MICROS_PER_MILLI = 1000;
        private static final double MICROS_PER_SECOND = 1e6;
        private static final Comparator<LikeState> BY_STAMP = Comparator.comparing(
                register -> register.stamp().orElse(null), Comparator.nullsFirst(Comparator.naturalOrder()));

        LikeState winner() {
            return registers.stream().max(BY_STAMP).orElseThrow();
        }

        /** Whether a node has the winning register. */
        boolean wins(int node) {
            return registers.get(node).stamp().equals(winner().stamp());
        }

        boolean agree() {
            return registers.stream().distinct().count() == 1;
        }

        /** Describes the winning tap and why it wins, in one or two sentences. */
        String explanation(String post, String user) {
            LikeState winner = winner();
            if (winner.stamp().isEmpty()) {
                return "no node has a tap by " + user + " on " + post;
            }
            Stamp stamp = winner.stamp().get();
            String what =
                    user + (winner.present() ? " likes " : " does not like ") + post + ": the " + tapped(winner, stamp)
                            + " of " + winner.at().map(Text::time).orElse("");
            Optional<LikeState> second = registers.stream()
                    .filter(register -> !register.stamp().equals(winner.stamp()))
                    .max(BY_STAMP);
            if (second.isEmpty()) {
                return what + " is the last tap"
                        + (agree()
                                ? ""
                                : ", but the nodes store different values for its timestamp, so a disk was copied,"
                                        + " rolled back or damaged: see likewise cluster audit");
            }
            List<String> losers = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                if (!wins(i)) {
                    losers.add(nodes.get(i));
                }
            }
            return what + " wins, " + reason(stamp, second.get()) + "; " + String.join(", ", losers)
                    + (losers.size() == 1 ? " adopts it" : " adopt it") + " once it is replicated";
        }

        private static String tapped(LikeState register, Stamp stamp) {
            return (register.present() ? "like" : "unlike") + " at "
                    + stamp.replica().fullName();
        }

        private static String reason(Stamp winner, LikeState second) {
            if (second.stamp().isEmpty()) {
                return "because no other tap is known";
            }
            Stamp loser = second.stamp().get();
            String than = " than the " + tapped(second, loser);
            HybridTimestamp late = winner.time();
            HybridTimestamp early = loser.time();
            if (late.micros() != early.micros()) {
                return "because it is " + span(late.micros() - early.micros()) + " later" + than;
            }
            if (late.counter() != early.counter()) {
                return "because it has the higher logical counter, " + late.counter() + ", within the same microsecond"
                        + than;
            }
            return "because the timestamps are equal and " + winner.replica() + " sorts after " + loser.replica();
        }

        private static String span(long micros) {
            if (micros < MICROS_PER_MILLI) {
                return micros + " µs";
            }
            return micros < MICROS_PER_SECOND
                    ? micros / MICROS_PER_MILLI + " ms"
                    : String.format(Locale.ROOT, "%,.1f s", micros / MICROS_PER_SECOND);
        }
    }
}
