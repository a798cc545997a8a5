package dev.likewise.kafka.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.system.Deployment.Program;
import dev.likewise.testkit.Slow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/how-to/operate/rebuild-from-kafka.md} with the packaged programs. */
@Slow
@Tag("exclusive")
class RebuildTest {
    private static final String CONNECTOR = "/connectors/likewise";
    private static final String CHANGELOG = "likes.streams-registers-changelog";
    private static final String[] IMPATIENT = {"default.api.timeout.ms=8000", "request.timeout.ms=8000"};
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private Deployment deployment;
    private Readers readers;
    private Program node;

    /** Receives the requests of users instead of {@link #node}, if there are several cells. */
    private Program gateway;

    private int dumps;

    @BeforeEach
    void start() {
        deployment = new Deployment(dir);
        readers = deployment.readers;
    }

    @AfterEach
    void stop() {
        deployment.close();
    }

    @Test
    void rebuiltClusterEqualsTheLostOneAndThePipelineResumesWithoutRepeatingAnything() throws Exception {
        node = node("us");
        Program eu = node("eu", "--peer=" + node.gossip);
        Program streams = deployment.application(
                "streams", "streams", "likewise.notifications.enabled=true", "likewise.notifications.hold.ms=0");
        Program worker = deployment.worker("worker", true);
        node.awaitReady();
        eu.awaitReady();
        deployment.rest(worker, "PUT", CONNECTOR + "/config", Deployment.connector(node.url()));
        deployment.awaitExports(4);
        useEveryFeature();
        awaitNotification("marker");
        export("before-the-erasures.ndjson");
        deployment.cli("erase", "--user=erased", "--yes", "--admin=" + node.admin);

        // The application misses the last writes, and an erasure cannot complete without the other region.
        streams.signal("TERM");
        streams.expectExit(143);
        eu.kill();
        assertThat(Deployment.call("POST", node.admin + "/v1/admin/erasures", Map.of("users", List.of("erasing")))
                        .statusCode())
                .isEqualTo(200);
        call("olga", "PUT /v1/posts/secret/settings", "{'author':'olga','hide_count':true}");
        call("late", "POST /v1/posts/secret/likes", "");
        deployment.eventually(() -> assertThat(export())
                .filteredOn(line -> line.contains("erasing"))
                .hasSize(1));
        List<String> original = export();
        List<String> seen = responses();
        assertThat(original.stream()
                        .map(line -> Readers.json(line).path("record_type").asText()))
                .containsAll(Relation.all().stream()
                        .filter(relation -> relation != Relation.LIKE)
                        .flatMap(relation -> relation.recordType().stream())
                        .toList())
                .contains("erase_user", "relation:follows", "relation:saves");
        deployment.eventually(() -> assertThat(readers.values(Topic.CHANGES).stream()
                        .map(record -> record.path("register"))
                        .map(register -> register.path("subject").asText() + " "
                                + register.path("element").asText() + " " + register.path("weight")))
                .contains("secret yes 1", "secret late 1", "user erasing 1", "talk erasing 0"));
        node.kill();

        deployment.rest(worker, "PUT", CONNECTOR + "/stop", null);
        assertThat(dump("likes.ndjson.gz", IMPATIENT).expectExit(1)).contains("start an instance");
        streams.start();
        assertThat(dump("likes.ndjson.gz").expectExit(0)).contains("Wrote").doesNotContain("WARN");
        node = node("ap").awaitReady();
        deployment.cli("import", dir.resolve("likes.ndjson.gz").toString(), "--admin=" + node.admin);

        String completed = Ids.pseudonym("user", "erasing");
        List<String> expected = original.stream()
                .filter(line -> !line.contains("\"viewers\"") && !line.contains("\"erase_user\""))
                .toList();
        deployment.eventually(() -> assertThat(export())
                .anyMatch(line -> line.contains(completed))
                .filteredOn(line -> !line.contains(completed))
                .containsExactlyInAnyOrderElementsOf(expected));
        assertThat(responses()).isEqualTo(seen);
        String earlier = dir.resolve("before-the-erasures.ndjson").toString();
        deployment.cli("import", earlier, "--where", "record_type=viewers", "--admin=" + node.admin);
        assertThat(export()).anyMatch(line -> line.contains("\"viewers\""));
        deployment.cli("import", earlier, "--admin=" + node.admin);
        assertThat(export()).noneMatch(line -> line.matches(".*\"user\":\"eras(ed|ing)\".*"));

        deployment.eventually(() -> assertThat(notifications()).anyMatch(text -> text.contains("late")));
        List<JsonNode> events = events();
        List<String> notifications = notifications();
        deployment.rest(worker, "PUT", CONNECTOR + "/config", Deployment.connector(node.url()));
        deployment.rest(worker, "DELETE", CONNECTOR + "/offsets", null);
        deployment.rest(worker, "PUT", CONNECTOR + "/resume", null);
        deployment.awaitExports(8);
        // A dump waits for the application, and the sweep must have had its chance to retract something.
        assertThat(dump("again.ndjson.gz").expectExit(0)).doesNotContain("WARN");
        awaitNotification("resumed");
        assertThat(events())
                .filteredOn(event -> !events.contains(event))
                .singleElement()
                .matches(event -> event.get("user").asText().equals("resumed"));
        assertThat(notifications()).hasSize(notifications.size() + 1);
        assertThat(readers.values(Topic.DEAD_LETTERS)).isEmpty();
    }

    @Test
    void discussionsOfTwoCellsReachTheTopicsAndAreRebuiltFromKafkaAndFromTheArchive() throws Exception {
        startCells("us");
        deployment.application(
                "dev",
                "dev",
                "likewise.urls=" + gateway.url(),
                "likewise.notifications.enabled=true",
                "likewise.notifications.hold.ms=0");
        Path archive = dir.resolve("archive");
        deployment
                .program("archiver", Deployment.ROOT.resolve("likewise"))
                .with("archive", "--to", archive.toString(), "--flush-every", "1s", "--url", "http://" + gateway.admin)
                .start();
        deployment.awaitExports(1);
        // The posts, and each author and commenter of a post, are in different cells.
        Map<String, String> authors = Map.of("p1", "ann", "p2", "bob");
        for (String post : authors.keySet()) {
            String author = authors.get(post);
            String comments = "/v1/posts/" + post + "/comments";
            call(author, "PUT /v1/posts/" + post + "/settings", "{'author':'" + author + "','hide_count':false}");
            call(author, "PUT /v1/me/blocked/troll", "");
            call("troll", "POST " + comments, "{'text':'Rude'}");
            String id = Readers.json(call("alice", "POST " + comments, "{'text':'Nice'}"))
                    .get("id")
                    .asText();
            call("u2", "POST " + comments, "{'text':'Agreed','parent':'" + id + "'}");
            call("u2", "PUT " + comments + "/" + id + "/like", "");
            call("u2", "POST " + comments + "/" + id + "/reports", "");

            call("u1", "POST /v1/posts/" + post + "/likes", "");
        }

        deployment.eventually(() -> {
            assertThat(readers.fields(Topic.COMMENT_EVENTS, "post", "post_author", "text"))
                    .contains("p1 ann Nice", "p1 ann Agreed", "p2 bob Nice", "p2 bob Agreed");
            assertThat(readers.fields(Topic.RELATION_EVENTS, "post", "relation", "comment_author"))
                    .containsExactlyInAnyOrder("p1 comment_like alice", "p2 comment_like alice");
            assertThat(readers.fields(Topic.NOTIFICATIONS, "recipient", "type", "post"))
                    .contains(
                            "ann comments p1",
                            "bob comments p2",
                            "ann likes p1",
                            "bob likes p2",
                            "alice replies p1",
                            "alice replies p2",
                            "alice comment_likes p1",
                            "alice comment_likes p2");
        });
        assertThat(notifications()).noneMatch(text -> text.contains("troll"));
        List<String> original = export();
        String queue = call("mod", "GET /v1/moderation/queue", "");
        assertThat(Readers.json(queue).get("comments")).hasSize(2);
        deployment.eventually(
                () -> assertThat(deployment.cli("import", archive.toString(), "--dry-run", "--admin=" + node.admin))
                        .contains("read " + original.size() + " lines"));
        dump("cells.ndjson.gz").expectExit(0);

        for (String source : List.of("cells.ndjson.gz", "archive")) {
            startCells(source.substring(0, 2));
            deployment.cli("import", dir.resolve(source).toString(), "--admin=" + node.admin);
            assertThat(export()).containsExactlyInAnyOrderElementsOf(original);
            assertThat(call("mod", "GET /v1/moderation/queue", "")).isEqualTo(queue);
        }
        assertThat(readers.values(Topic.DEAD_LETTERS)).isEmpty();
    }

    private void startCells(String region) throws Exception {
        node = deployment.node("a", region);
        gateway = deployment.gateway(node, deployment.node("b", region));
    }

    @Test
    void dumpFailsInsteadOfWritingAPartOfTheCluster() throws Exception {
        node = node("us").awaitReady();
        assertThat(dump("none.gz").expectExit(2)).contains(CHANGELOG + " does not exist");
        useEveryFeature();
        Program dev = deployment.application("dev", "dev", "likewise.urls=" + node.url(), "likewise.include=");
        deployment.awaitExports(4);
        assertThat(readers.values(Topic.CHANGES).toString())
                .contains("troll")
                .doesNotContain("Bob", "objects", "follows", "sketch");
        dev.signal("TERM");
        dev.expectExit(143);

        // Without the connector, nothing is left to process after the first dump.
        Program streams = deployment.application("streams", "streams");
        assertThat(dump("whole.gz").expectExit(0)).contains("Wrote");
        assertThat(dump("whole.gz").expectExit(2)).contains("exists");
        streams.signal("TERM");
        streams.expectExit(143);
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        deployment.broker.bootstrap(),
                        "transactional.id",
                        "open",
                        "transaction.timeout.ms",
                        600_000),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(CHANGELOG, 0, "aborted", "not JSON"))
                    .get();
            assertThat(dump("open.gz", IMPATIENT).expectExit(1)).contains("find-hanging");
            producer.abortTransaction();
        }
        dump("aborted.gz").expectExit(0);
        assertThat(dir.resolve("aborted.gz")).hasSameBinaryContentAs(dir.resolve("whole.gz"));

        try (Admin admin = deployment.broker.admin()) {
            admin.deleteTopics(List.of(CHANGELOG)).all().get();
            NewTopic empty = new NewTopic(CHANGELOG, Deployment.PARTITIONS, (short) 1)
                    .configs(Map.of("cleanup.policy", "compact"));
            deployment.eventually(() -> admin.createTopics(List.of(empty)).all().get());
        }
        assertThat(dump("recreated.gz").expectExit(1)).contains("only a part of the cluster");
        try (Stream<Path> files = Files.list(dir)) {
            assertThat(files.map(file -> file.getFileName().toString()).filter(name -> name.contains(".gz")))
                    .containsExactlyInAnyOrder("whole.gz", "aborted.gz");
        }
    }

    private Program node(String region, String... peer) throws Exception {
        List<String> settings = new ArrayList<>(List.of(peer));
        settings.addAll(List.of("--relation=follows", "--relation=saves", "--views-interval=1s"));
        return deployment.node("main", region, settings.toArray(String[]::new));
    }

    private Program dump(String file, String... settings) throws Exception {
        return deployment
                .program("dump-" + dumps++, Deployment.TARGET.resolve("likewise-kafka/likewise-kafka"))
                .with("dump", dir.resolve(file).toString(), "bootstrap.servers=" + deployment.broker.bootstrap())
                .with(settings)
                .start();
    }

    private List<String> export() throws Exception {
        return export("export.ndjson");
    }

    private List<String> export(String file) throws Exception {
        deployment.cli("export", dir.resolve(file).toString(), "--force", "--admin=" + node.admin);
        return Files.readAllLines(dir.resolve(file));
    }

    private List<JsonNode> events() {
        return Stream.of(Topic.EVENTS, Topic.RELATION_EVENTS, Topic.COMMENT_EVENTS)
                .flatMap(topic -> readers.values(topic).stream())
                .toList();
    }

    private List<String> notifications() {
        return readers.fields(Topic.NOTIFICATIONS, "text");
    }

    /** Sends one like through the whole pipeline. */
    private void awaitNotification(String user) throws Exception {
        call(
                "by-" + user,
                "PUT /v1/posts/for-" + user + "/settings",
                "{'author':'by-" + user + "','hide_count':false}");
        call(user, "POST /v1/posts/for-" + user + "/likes", "");
        deployment.eventually(() -> assertThat(notifications()).contains(user + " liked your post"));
    }

    private void useEveryFeature() throws Exception {
        Path imported = Files.writeString(dir.resolve("imported.csv"), """
                post,user,date,base_count,record_type,record_key,record_value
                old,,2020-01-01T00:00:00.000001Z,1000,,,
                old,zoe,2020-01-01T00:00:00.000002Z,,,,
                old,ann,2020-01-01T00:00:00.000003Z,,,,
                old,second,2020-01-01T00:00:00.000005Z,,author,,
                old,first,2020-01-01T00:00:00.000006Z,,author,,
                ,spammer,2020-01-01T00:00:00Z,,ban,,"{""until"":""2099-01-01T00:00:00Z""}"
                ,~visitor:AAAAAAAAAAAAAAAAAAAAAA,2020-01-01T00:00:00Z,,adopted,0123456789abcdef0123456789abcdef,
                """);
        deployment.cli("import", imported.toString(), "--admin=" + node.admin);
        call("olga", "POST /v1/views", "{'post':'talk','viewer':'device'}");
        call("olga", "PUT /v1/posts/talk/settings", "{'author':'olga','hide_count':true}");
        call("olga", "PUT /v1/me/hidden-words", "{'words':['spam','böse']}");
        call("olga", "PUT /v1/me/blocked/troll", "");
        call("olga", "PUT /v1/me/blocked/forgiven", "");
        call("olga", "DELETE /v1/me/blocked/forgiven", "");
        call("olga", "PUT /v1/me/restricted/rex", "");
        call("shy", "PUT /v1/me/settings", "{'hide_counts':true}");
        call("ann", "POST /v1/posts/talk/likes", "");
        call("ann", "POST /v1/posts/talk/likes", "{'reaction':'😮'}");
        call("fickle", "POST /v1/posts/talk/likes", "");
        call("fickle", "DELETE /v1/posts/talk/likes", "");
        call("bob", "PUT /v1/me/relations/saves/talk", "");
        call("bob", "PUT /v1/me/relations/follows/olga", "");
        String first = comment("ann", "Ann says \\\"yes\\\"\\n😀", "");
        String reply = comment("bob", "Bob replies", first);
        comment("cy", "Cy replies to the reply", reply);
        String deleted = comment("bob", "Bob regrets", "");
        comment("cy", "Cy replies too late", deleted);
        String rude = comment("cy", "Cy is rude", "");
        comment("dan", "Dan sends spam", "");
        comment("rex", "Rex waits", "");
        String comments = "/v1/posts/talk/comments/";
        call("bob", "DELETE " + comments + deleted, "");
        call("ann", "PUT " + comments + reply + "/like", "");
        call("olga", "PUT " + comments + first + "/pin", "");
        call("dan", "POST " + comments + reply + "/reports", "{'reason':'Dan objects'}");
        call("bob", "PATCH " + comments + reply, "{'text':'Bob replies politely'}");
        call(
                "mod",
                "PUT " + comments + rude + "/status",
                "{'status':'restricted','version':'" + Comment.versionOf("Cy is rude") + "'}");
        for (String user : List.of("erased", "erasing")) {
            call(user, "POST /v1/posts/talk/likes", "");
        }
        call("erased", "PUT /v1/me/relations/follows/olga", "");
        comment("cy", "Cy replies to an erased user", comment("erased", "Forget me", ""));
        call("olga", "PUT /v1/posts/talk/comment-settings", "{'approve_first':true}");
        deployment.eventually(() -> assertThat(export()).anyMatch(line -> line.contains("\"viewers\"")));
    }

    /** Returns what users see. */
    private List<String> responses() throws Exception {
        List<String> responses = new ArrayList<>();
        for (String user : List.of("olga", "ann", "shy", "cy", "troll")) {
            for (String path : List.of(
                    "talk/likes?with=reactions,comments", "talk/comments", "secret/likes", "old/likes", "old/likers")) {
                responses.add(send(user, "GET /v1/posts/" + path, "").body());
            }
        }
        responses.add(call("first", "GET /v1/posts/old/settings", ""));
        responses.add(call("ann", "GET /v1/relations/follows/olga", ""));
        responses.add(call("mod", "GET /v1/moderation/queue", ""));
        return responses.stream()
                .map(response -> response.replaceAll(
                        "\"(as_of|region|request_id)\":(null|\"[^\"]*\")|\"behind\":\\[[^]]*]|,", ""))
                .toList();
    }

    private String comment(String user, String text, String parent) throws Exception {
        String json = "{'text':'" + text + (parent.isEmpty() ? "" : "','parent':'" + parent) + "'}";
        return Readers.json(call(user, "POST /v1/posts/talk/comments", json))
                .get("id")
                .asText();
    }

    private String call(String user, String request, String json) throws Exception {
        HttpResponse<String> response = send(user, request, json);
        assertThat(response.statusCode()).as(request + ": " + response.body()).isBetween(200, 299);
        return response.body();
    }

    /** @param json with single quotes */
    private HttpResponse<String> send(String user, String request, String json) throws Exception {
        String[] parts = request.split(" ", 2);
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(
                                Objects.requireNonNullElse(gateway, node).url() + parts[1]))
                        .header("X-User-Id", user)
                        .header("Content-Type", request.endsWith("views") ? "application/x-ndjson" : "application/json")
                        .method(parts[0], HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
