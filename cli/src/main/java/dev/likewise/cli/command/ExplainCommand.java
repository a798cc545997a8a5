package dev.likewise.cli.command;

import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.NodeClient;
import dev.likewise.cli.client.NodeClient.Edge;
import dev.likewise.cli.client.Who;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Stamp;
import java.util.ArrayList;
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
        description = "Shows one like on each node: its last tap and the replicas that counted it. Says which tap"
                + " wins and why. Exit code 0 if all nodes agree, else 1.",
        footer = {
            "",
            "Nodes with auth jwt need a token with the scope inspect.",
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
    String member;

    @Mixin
    UrlOption urls;

    @Mixin
    TokenOption identity;

    public ExplainCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        checkId("post", post);
        checkId("user", member);
        Who who = identity.who();
        List<NodeClient> nodes = urls.nodes();
        Survey<Edge> survey = Survey.of(nodes, node -> node.edge(who, post, member));
        Answer.requireDistinct(survey.answers(), Answer::label);
        Registers registers = new Registers(
                Answer.labels(survey.answers()),
                survey.answers().stream().map(Answer::value).toList());
        if (output.isJson()) {
            output.json(json(survey, registers));
        } else {
            print(survey, registers, output);
            if (survey.isComplete() && !registers.winner().present()) {
                noteBaseCount(nodes.get(0).baseCount(who, post), output);
            }
        }
        survey.failIfIncomplete();
        return registers.agree() ? ExitCode.OK : ExitCode.NO;
    }

    private void noteBaseCount(long base, Output output) {
        if (base > 0) {
            output.note(Text.printable(post) + " has a base count of " + Text.grouped(base)
                    + ": likes that were imported without users. An old like of this user may be among them");
        }
    }

    private void print(Survey<Edge> survey, Registers registers, Output output) {
        Table table = new Table("AT", "SAYS", "TAPPED", "", "BY", "COUNTED BY", "");
        for (int i = 0; i < registers.nodes().size(); i++) {
            Edge edge = registers.edges().get(i);
            Optional<Stamp> stamp = edge.stamp();
            table.row(
                    registers.nodes().get(i),
                    stamp.isEmpty() ? "never tapped" : edge.present() ? "liked" : "not liked",
                    edge.at(),
                    stamp.map(ExplainCommand::place).orElse(""),
                    stamp.map(one -> one.replica().toString()).orElse(""),
                    credits(edge),
                    registers.agree() ? "" : registers.wins(i) ? "wins" : "loses");
        }
        output.table(table);
        survey.printMissing(output);
        output.line(Text.printable(registers.explanation(post, member)));
        if (registers.nodes().size() > 1) {
            output.verdict(
                    registers.agree() && survey.isComplete(),
                    registers.agree()
                            ? (survey.isComplete() ? "all " : "the other ")
                                    + registers.nodes().size() + " agree"
                            : "they differ");
        }
    }

    /** The parts of a stamp that the printed time lacks: the microseconds and the counter. */
    private static String place(Stamp stamp) {
        return "+" + stamp.time().micros() % 1000 + " µs #" + stamp.time().counter();
    }

    private static String credits(Edge edge) {
        return edge.credits().isEmpty()
                ? "nobody"
                : edge.credits().entrySet().stream()
                        .map(credit -> credit.getKey() + " " + (credit.getValue() < 0 ? "−" : "+")
                                + Math.abs(credit.getValue()))
                        .collect(Collectors.joining(", "));
    }

    private Map<String, Object> json(Survey<Edge> survey, Registers registers) {
        List<Map<String, Object>> nodes = new ArrayList<>();
        for (int i = 0; i < registers.nodes().size(); i++) {
            Answer<Edge> answer = survey.answers().get(i);
            Map<String, Object> node = new LinkedHashMap<>();
            node.put("url", answer.url());
            node.put("region", answer.region());
            node.put("node", answer.node());
            node.put("wins", registers.wins(i));
            node.put("edge", answer.body());
            nodes.add(node);
        }
        Edge winner = registers.winner();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("post", post);
        json.put("user", member);
        json.put("agree", registers.agree() && survey.isComplete());
        json.put("present", winner.present());
        json.put("version", winner.stamp().map(Stamp::toString).orElse(null));
        json.put("why", registers.explanation(post, member));
        json.put("nodes", nodes);
        json.put("unreachable", survey.missingJson());
        return json;
    }

    /**
     * The registers of one like on several nodes. The register with the largest stamp wins as a whole, see {@code
     * docs/counting.md}.
     *
     * @param nodes the names of the nodes, at least one
     * @param edges the register of each node, in the same order
     */
    private record Registers(List<String> nodes, List<Edge> edges) {
        private static final long MICROS_PER_MILLI = 1000;
        private static final double MICROS_PER_SECOND = 1e6;

        Edge winner() {
            return edges.stream().max(Edge.BY_STAMP).orElseThrow();
        }

        /** Whether a node has the winning register. */
        boolean wins(int node) {
            return edges.get(node).stamp().equals(winner().stamp());
        }

        boolean agree() {
            return edges.stream().allMatch(edge -> edge.isSameAs(edges.get(0)));
        }

        /** The winning tap and why it wins, in one or two sentences. */
        String explanation(String post, String user) {
            Edge winner = winner();
            if (winner.stamp().isEmpty()) {
                return "nobody there has ever heard of a tap of " + user + " on " + post;
            }
            Stamp stamp = winner.stamp().get();
            String what = user + (winner.present() ? " likes " : " does not like ") + post + ": the "
                    + tapped(winner, stamp) + " of " + winner.at();
            Optional<Edge> second = edges.stream()
                    .filter(edge -> !edge.stamp().equals(winner.stamp()))
                    .max(Edge.BY_STAMP);
            if (second.isEmpty()) {
                return what + " is the last tap"
                        + (agree()
                                ? ""
                                : ", but not all hold the same under its stamp, which must never happen: see"
                                        + " likewise audit");
            }
            List<String> losers = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                if (!wins(i)) {
                    losers.add(nodes.get(i));
                }
            }
            return what + " wins, " + why(stamp, second.get()) + "; " + String.join(", ", losers)
                    + (losers.size() == 1 ? " takes it over" : " take it over") + " on hearing of it";
        }

        private static String tapped(Edge edge, Stamp stamp) {
            return (edge.present() ? "like" : "unlike") + " at "
                    + stamp.replica().fullName();
        }

        private static String why(Stamp winner, Edge second) {
            if (second.stamp().isEmpty()) {
                return "as no other tap is known";
            }
            Stamp loser = second.stamp().get();
            String than = " than the " + tapped(second, loser);
            HybridTimestamp late = winner.time();
            HybridTimestamp early = loser.time();
            if (late.micros() != early.micros()) {
                return "as it is " + span(late.micros() - early.micros()) + " later" + than;
            }
            if (late.counter() != early.counter()) {
                return "as it has the later place, " + late.counter() + ", within the same microsecond" + than;
            }
            return "as both are of the same time and " + winner.replica() + " comes after " + loser.replica()
                    + " as text";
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
