package dev.likewise.replication.link;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.wire.Frames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs the commands of a link transcript; see {@code link-transcripts/README.md}. */
final class LinkTranscriptRunner {
    /** One end of a connection. */
    private record End(String node, long link) {
        @Override
        public String toString() {
            return node + link;
        }
    }

    private record InFlight(End to, Frame frame) {}

    private final NavigableMap<String, TestNode> nodes = new TreeMap<>();
    private final Map<End, End> ends = new HashMap<>();
    private final Map<End, String> dialed = new HashMap<>();
    private final List<InFlight> inFlight = new ArrayList<>();
    private final Map<String, Consumer<List<String>>> commands = new HashMap<>();
    private List<String> output = new ArrayList<>();
    private long millis;

    LinkTranscriptRunner() {
        commands.put("node", this::node);
        commands.put("tick", words -> each(node -> node.gossip.tick(TestNode.at(millis))));
        commands.put("pass", this::advanceTime);
        commands.put("accept", this::accept);
        commands.put(
                "fail",
                words -> get(words.get(1))
                        .gossip
                        .closed(TestNode.at(millis), Long.parseLong(words.get(2)), "connection failed"));
        commands.put("deliver", words -> deliverAll());
        commands.put("next", words -> deliver(inFlight.remove(0)));
        commands.put("lose", words -> output.add("lost: " + describe(inFlight.remove(0))));
        commands.put(
                "garble",
                words -> get(words.get(1))
                        .gossip
                        .malformedFrame(TestNode.at(millis), Long.parseLong(words.get(2)), "invalid frame"));
        commands.put("break", this::breakLink);
        commands.put("stop", words -> get(words.get(1)).gossip.stop(TestNode.at(millis)));
        commands.put("split", this::split);
        commands.put("commit", this::commit);
        commands.put("applied", this::applied);
        commands.put("status", this::status);
    }

    private void split(List<String> words) {
        TestNode node = get(words.get(1));
        CellMap map = CellMap.even(
                        Map.of(words.get(2), List.of()),
                        cell -> node.gossip.members().cluster())
                .propose(words.get(3), UserRange.ALL.middle(), List.of());
        CellState state = new CellState(map, words.get(2), UserRange.ALL, UserRange.ALL, UserRange.ALL);
        node.gossip.merge(TestNode.at(millis), MemberTable.EMPTY.with(state));
    }

    private void commit(List<String> words) {
        TestNode node = get(words.get(1));
        MemberTable members = node.gossip.members();
        CellMap committed = members.cell().map().commit(words.get(2), members.active(), 0);
        node.gossip.merge(TestNode.at(millis), members.withMap(committed, node.id));
    }

    List<String> execute(String command) {
        output = new ArrayList<>();
        List<String> words = List.of(command.split(" ", -1));
        Consumer<List<String>> known = commands.get(words.get(0));
        if (known == null) {
            throw new IllegalArgumentException(
                    "command: '" + command + "' (expected one of " + commands.keySet() + ")");
        }
        known.accept(words);
        each(this::collectOutput);
        return output;
    }

    private void each(Consumer<TestNode> action) {
        nodes.values().forEach(action);
    }

    private TestNode get(String name) {
        return nodes.get(name);
    }

    private void node(List<String> words) {
        List<String> peers =
                words.stream().skip(2).filter(word -> !word.contains("=")).toList();
        String cluster = option(words, "cluster", "likes");
        int shards = Integer.parseInt(option(words, "shards", Integer.toString(TestNode.SHARDS)));
        nodes.put(
                words.get(1),
                new TestNode(
                        TestNode.id(words.get(1)),
                        cluster,
                        shards,
                        TestNode.FOUNDED,
                        peers,
                        option(words, "cell", ClusterMember.MAIN_CELL)));
    }

    private static String option(List<String> words, String name, String otherwise) {
        return words.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst()
                .orElse(otherwise);
    }

    /** Advances time in ticks of 100 ms. */
    private void advanceTime(List<String> words) {
        for (long left = Long.parseLong(words.get(1)); left > 0; left -= 100) {
            millis += Math.min(left, 100);
            each(node -> node.gossip.tick(TestNode.at(millis)));
            each(this::collectOutput);
        }
    }

    /** Opens a dialed connection and notifies both ends. */
    private void accept(List<String> words) {
        End dialing = new End(words.get(1), Long.parseLong(words.get(2)));
        String address = dialed.get(dialing);
        if (address == null) {
            output.add(dialing + " is not dialed");
            return;
        }
        String name = address.substring(0, address.indexOf(':'));
        End accepting = new End(name, get(name).gossip.nextLinkId());
        ends.put(dialing, accepting);
        ends.put(accepting, dialing);
        get(dialing.node()).gossip.connected(TestNode.at(millis), dialing.link(), address, true);
        collectOutput(get(dialing.node()));
        get(name).gossip.connected(TestNode.at(millis), accepting.link(), dialing.node() + ":9", false);
    }

    private void breakLink(List<String> words) {
        End end = new End(words.get(1), Long.parseLong(words.get(2)));
        closed(end, "broken");
        End other = ends.remove(end);
        ends.remove(other);
        inFlight.removeIf(frame -> frame.to().equals(end) || frame.to().equals(other));
        closed(other, "broken");
    }

    private void closed(End end, String reason) {
        get(end.node()).gossip.closed(TestNode.at(millis), end.link(), reason);
    }

    private void deliverAll() {
        while (!inFlight.isEmpty()) {
            deliver(inFlight.remove(0));
        }
    }

    private void deliver(InFlight next) {
        output.add(describe(next));
        TestNode node = get(next.to().node());
        node.gossip.received(TestNode.at(millis), next.to().link(), next.frame());
        collectOutput(node);
    }

    private void applied(List<String> words) {
        ReplicaId origin = TestNode.id(words.get(3));
        VersionVector vector = VersionVector.EMPTY.with(origin, new LogPosition(Long.parseLong(words.get(4)), 1));
        int shard = Integer.parseInt(words.get(2));
        get(words.get(1)).views.set(shard, TestNode.view(shard, vector));
    }

    private void status(List<String> words) {
        for (LinkStatus status : get(words.get(1)).gossip.status()) {
            output.add(status.peer() + " at " + status.address()
                    + (status.up() ? " up, round trip " + status.roundTripMicros() + " µs" : ": " + status.reason()));
        }
    }

    /** Prints the node's driver calls since the last time, and puts its frames in flight. */
    private void collectOutput(TestNode node) {
        String name = node.id.region();
        FakeDriver driver = node.driver;
        driver.dials.forEach((link, address) -> {
            dialed.put(new End(name, link), address);
            output.add(name + " dials " + address + " as " + name + link);
        });
        driver.members.forEach(table -> output.add(name + " knows " + regions(table)));
        driver.notes.forEach(note -> output.add(name + " logs " + note.kind() + " " + note.peer()
                + (note.detail().isEmpty() ? "" : ": ") + note.detail()));
        driver.delivered.forEach(delivered -> print(name, delivered));
        driver.written.forEach(written -> {
            End other = ends.get(new End(name, written.link()));
            if (other != null) {
                inFlight.add(new InFlight(other, written.frame()));
            }
        });
        driver.closed.forEach(link -> output.add(name + " closes " + name + link));
        driver.clear();
    }

    /** Only the first shard is printed, except in reports. */
    private void print(String name, FakeDriver.Delivered delivered) {
        Input input = delivered.input();
        if (input instanceof Input.PeerReport report) {
            output.add(name + " shard " + delivered.shard() + " receives report from "
                    + report.from().region() + ": " + seqs(report.view().applied()));
        } else if (delivered.shard() == 0) {
            output.add(name + " shards receive " + input.getClass().getSimpleName());
        }
    }

    private static List<String> regions(MemberTable table) {
        return table.asMap().entrySet().stream()
                .map(entry -> entry.getKey().region()
                        + entry.getValue().gossip()
                        + (table.hasLeft(entry.getKey())
                                ? " left"
                                : entry.getValue().retired() ? " retired" : ""))
                .toList();
    }

    private static List<String> seqs(VersionVector vector) {
        return vector.asMap().entrySet().stream()
                .map(entry -> entry.getKey().region() + ":" + entry.getValue().seq())
                .toList();
    }

    private String describe(InFlight message) {
        return ends.getOrDefault(message.to(), new End("?", 0)) + " -> " + message.to() + " "
                + describe(message.frame());
    }

    private static String describe(Frame frame) {
        if (frame.hasHello()) {
            return "hello of " + frame.getHello().getCluster() + ", "
                    + describe(frame.getHello().getReport());
        }
        if (frame.hasReport()) {
            return describe(frame.getReport());
        }
        return frame.hasRejection()
                ? "rejection " + frame.getRejection().getCode() + ": "
                        + frame.getRejection().getReason()
                : frame.getKindCase().toString();
    }

    private static String describe(ReportFrame report) {
        return "report " + report.getNumber() + " seen " + report.getSeen() + " members "
                + report.getMembersList().stream()
                        .map(entry -> ReplicaId.parse(entry.getReplica()).region())
                        .toList()
                + " shards "
                + report.getShardsList().stream()
                        .map(shard -> shard.getShard() + "=" + seqs(Frames.vector(shard.getAppliedList())))
                        .toList();
    }
}
