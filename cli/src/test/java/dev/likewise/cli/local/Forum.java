package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.CommandRun;
import dev.likewise.cli.JsonObject;
import dev.likewise.cli.dump.Dates;
import dev.likewise.cli.shell.CommandJson;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Time;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.testkit.LenientSettings;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A real node whose users use every feature that an export must carry. It also reports what these users see. */
public final class Forum implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Node node;

    public Forum(NodeConfig config) {
        node = Node.start(TestCluster.foundIfFirst(config));
        NodeCommand.awaitReady(node.view()::notReady, Time.SYSTEM);
    }

    /** Returns the settings of a node that founds a cluster, or joins these peers. */
    public static NodeConfig config(String cluster, String region, Path data, Forum... peers) {
        NodeConfig config = NodeConfig.of(cluster, region, region + "-1", data)
                .with(LenientSettings.NODE)
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("gossip", "127.0.0.1:0")
                .with("shards", "2")
                .with("reactions", "like,love,wow")
                .with("drain-notice", "0ms")
                .with("drain-timeout", "2s");
        String[] addresses = Stream.of(peers)
                .map(peer -> NodeCommand.text(peer.node.gossipAddress()))
                .toArray(String[]::new);
        return peers.length == 0 ? config : config.with("peer", addresses);
    }

    public Node node() {
        return node;
    }

    public String url() {
        return NodeCommand.url(node.httpAddress(), false);
    }

    public String admin() {
        return NodeCommand.url(node.adminAddress(), false);
    }

    /** Runs a command against this node. */
    public CommandRun run(String command, String... more) {
        return run(node, command, more);
    }

    /** Runs a command against a node, whose addresses are in the environment. An {@code --admin} adds another node. */
    static CommandRun run(Node node, String command, String... more) {
        List<String> line = new ArrayList<>(List.of(command));
        if (List.of(more).contains("--admin")) {
            line.addAll(List.of("--admin", NodeCommand.url(node.adminAddress(), false)));
        }
        line.addAll(List.of(more));
        return CommandRun.withNodes(
                Map.of(
                        "LIKEWISE_ADMIN",
                        NodeCommand.url(node.adminAddress(), false),
                        "LIKEWISE_URL",
                        NodeCommand.url(node.httpAddress(), false)),
                line.toArray(String[]::new));
    }

    /** Runs a command that must succeed. */
    public CommandRun ok(String command, String... more) {
        CommandRun run = run(command, more);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(ExitCode.OK);
        return run;
    }

    /** Sends a request like {@code "POST /v1/posts/p/likes"}, which must succeed. */
    public String call(String user, String request, String json) {
        return call(node, user, request, json);
    }

    static String call(Node node, String user, String request, String json) {
        String[] parts = request.split(" ");
        HttpResponse<String> response = HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create(NodeCommand.url(node.httpAddress(), false) + parts[1]))
                                .header("X-User-Id", user)
                                .header(
                                        "Content-Type",
                                        parts[1].equals("/v1/views") ? "application/x-ndjson" : "application/json")
                                .method(parts[0], BodyPublishers.ofString(json))
                                .build(),
                        BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as(request + ": " + response.body()).isBetween(200, 299);
        return response.body();
    }

    public String call(String user, String request) {
        return call(user, request, "");
    }

    /** All lines of this node's export. */
    public List<DumpLine> lines() {
        return ok("export", "--json").lines().stream()
                .map(line -> dumpLine(read(line)))
                .toList();
    }

    private static DumpLine dumpLine(JsonObject json) {
        return new DumpLine(
                json.optionalText("post").orElse(""),
                json.optionalText("user").orElse(""),
                Dates.parse(json.text("date"), ZoneOffset.UTC),
                json.has("base_count") ? json.number("base_count") : DumpLine.NO_BASE,
                json.optionalText("record_type").orElse(""),
                json.has("reaction_kind") ? (int) json.number("reaction_kind") : 0,
                json.optionalText("record_key").orElse(""),
                json.optionalText("record_value").orElse(""));
    }

    /** Adds a comment, or a reply if there is a parent, and returns its id. */
    public String comment(String user, String post, String text, String parent) {
        Map<String, String> json = parent.isEmpty() ? Map.of("text", text) : Map.of("text", text, "parent", parent);
        return read(call(user, "POST /v1/posts/" + post + "/comments", CommandJson.text(json)))
                .text("id");
    }

    private static JsonObject read(String json) {
        return JsonObject.read(Ids.utf8(json));
    }

    /** Olga writes the post {@code talk}, and its readers use each feature of comments once. */
    public void discuss() {
        String comments = "/v1/posts/talk/comments/";
        call("olga", "PUT /v1/posts/talk/settings", "{\"author\":\"olga\",\"hide_count\":false}");
        call("olga", "PUT /v1/me/hidden-words", "{\"words\":[\"spam\",\"böse\"]}");
        call("olga", "PUT /v1/me/blocked/troll");
        call("olga", "PUT /v1/me/restricted/rex");
        call("ann", "POST /v1/posts/talk/likes", "{\"reaction\":\"wow\"}");
        call("bob", "PUT /v1/me/relations/saves/talk");
        String first = comment("ann", "talk", "Ann says \"yes\",\r\n\tand \\ 😀", "");
        String reply = comment("bob", "talk", "Bob answers", first);
        comment("cy", "talk", "Cy answers the answer", reply);
        String gone = comment("bob", "talk", "Bob regrets", "");
        comment("cy", "talk", "Cy answers too late", gone);
        String moderated = comment("cy", "talk", "Cy is rude", "");
        comment("dan", "talk", "Dan sends spam", "");
        comment("rex", "talk", "Rex waits", "");
        call("ann", "PATCH " + comments + first, CommandJson.text(Map.of("text", "Ann says \"no\",\r\n\tand \\ 😀")));
        call("bob", "DELETE " + comments + gone);
        call("cy", "PUT " + comments + first + "/like");
        call("ann", "PUT " + comments + reply + "/like");
        call("olga", "PUT " + comments + first + "/pin");
        call("dan", "POST " + comments + reply + "/reports", "{\"reason\":\"Dan objects\"}");
        call("bob", "PATCH " + comments + reply, CommandJson.text(Map.of("text", "Bob answers politely")));
        call("cy", "POST " + comments + reply + "/reports");
        call(
                "mod",
                "PUT " + comments + moderated + "/status",
                CommandJson.text(Map.of("status", "restricted", "version", Comment.versionOf("Cy is rude"))));
        call("olga", "PUT /v1/posts/talk/comment-settings", "{\"approve_first\":true}");
    }

    /** Returns the responses that the users of {@link #discuss} get. */
    public List<String> discussion() {
        List<String> responses = new ArrayList<>();
        for (String user : List.of("olga", "ann", "cy", "dan", "rex")) {
            String page = call(user, "GET /v1/posts/talk/comments?sort=old");
            responses.add(page);
            for (JsonObject comment : read(page).list("comments")) {
                responses.add(call(user, "GET /v1/posts/talk/comments/" + comment.text("id") + "/replies"));
            }
            responses.add(call(user, "GET /v1/posts/talk/likes?with=reactions,comments"));
        }
        Stream.of(
                        "me/hidden-words",
                        "me/blocked",
                        "me/restricted",
                        "posts/talk/comment-settings",
                        "posts/talk/settings")
                .forEach(path -> responses.add(call("olga", "GET /v1/" + path)));
        responses.add(call("mod", "GET /v1/moderation/queue"));
        return responses.stream()
                .map(response -> response.replaceAll("\"(as_of|region)\":(null|\"[^\"]*\")", ""))
                .toList();
    }

    @Override
    public void close() {
        node.close();
    }
}
