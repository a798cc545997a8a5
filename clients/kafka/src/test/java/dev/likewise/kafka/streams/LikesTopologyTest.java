package dev.likewise.kafka.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.likewise.client.Change;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.kafka.FeedPartition;
import dev.likewise.kafka.FeedRecord;
import dev.likewise.kafka.Json;
import dev.likewise.kafka.Readers;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.Topic;
import dev.likewise.testkit.Slow;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the topology on virtual time, without a broker. */
class LikesTopologyTest {
    private static final Instant START = Instant.parse("2030-01-01T10:30:00Z");
    private static final FeedPartition ALL = new FeedPartition(UserRange.ALL, ShardSlice.ALL);

    private final StreamsSettings settings = new StreamsSettings(
            Map.of("likewise.notifications.enabled", "true", "likewise.notifications.first.milestone", "4"));
    private final Map<Topic, List<KeyValue<String, String>>> written = new EnumMap<>(Topic.class);
    private final Readers readers = new Readers(this::read);
    private final List<KeyValue<byte[], byte[]>> changelog = new ArrayList<>();
    private TopologyTestDriver driver;
    private TestInputTopic<String, byte[]> input;
    private String export = "first";

    @BeforeEach
    void start(@TempDir Path dir) {
        Properties kafka = new Properties();
        kafka.putAll(settings.kafka());
        kafka.put("state.dir", dir.toString());
        driver = new TopologyTestDriver(
                LikesTopology.build(settings, START.minusSeconds(60)), kafka, START.minusSeconds(1));
        input = driver.createInputTopic(
                settings.topic(Topic.CHANGES), new StringSerializer(), new ByteArraySerializer());
        driver.advanceWallClockTime(Duration.ofSeconds(1));
    }

    @AfterEach
    void stop() {
        driver.close();
    }

    private List<KeyValue<String, String>> read(Topic topic) {
        List<KeyValue<String, String>> all = written.computeIfAbsent(topic, none -> new ArrayList<>());
        all.addAll(driver.createOutputTopic(settings.topic(topic), new StringDeserializer(), new StringDeserializer())
                .readKeyValuesToList());
        return all;
    }

    /** Returns a register that was written some minutes after the start. The post's author is {@code writer}. */
    private static Register register(Relation relation, String subject, String element, int weight, int minute) {
        long millis = START.plus(Duration.ofMinutes(minute)).toEpochMilli();
        return new Register(
                relation.id(),
                (relation.subject() == Relation.IdType.POST_AND_COMMENT
                                ? Subject.ofComment(relation, "p", subject)
                                : new Subject(relation, subject))
                        .qualifiedId(),
                element,
                weight,
                0,
                0,
                null,
                null,
                relation == Relation.LIKE ? Context.ofPost("writer") : Context.NONE,
                millis * 1_000,
                HybridTimestamp.ofMicros(millis * 1_000) + "@us/us-1/1",
                subject.hashCode() & 3);
    }

    private static Register like(String post, String user, int minute) {
        return register(Relation.LIKE, post, user, 1, minute);
    }

    private static Register comment(Comment comment, long rank, int minute) {
        Register at = register(Relation.COMMENT, "p", "c1", 1, minute);
        Body body = comment.body(rank);
        return new Register(
                at.relation(),
                "p",
                "c1",
                1,
                comment.status().kind(),
                body.rank(),
                comment.author(),
                JsonNodeFactory.instance.objectNode().put("text", comment.text()),
                new Context("writer", "", "", "", ""),
                START.toEpochMilli() * 1_000,
                at.version(),
                0);
    }

    private void send(FeedRecord.Type type, Register... registers) {
        Stream.of(registers)
                .forEach(register -> input.pipeInput(
                        register.id(),
                        Json.write(new FeedRecord(type, export, settings.partitions(), register, null))));
    }

    private void export(String id, FeedPartition covered, Register... registers) {
        export = id;
        send(FeedRecord.Type.EXPORTED, registers);
        input.pipeInput(
                Json.write(new FeedRecord(FeedRecord.Type.EXPORT_END, export, settings.partitions(), null, covered)));
    }

    private void settle() {
        for (int i = 0; i < 5; i++) {
            driver.advanceWallClockTime(CombineStage.INTERVAL);
        }
    }

    @Test
    void onlyRealTransitionsAreEvents() {
        send(
                FeedRecord.Type.CHANGED,
                like("p", "ann", 1),
                like("p", "ann", 1),
                like("p", "ann", 2),
                like("p", "ann", 4).removed(),
                like("p", "ann", 3),
                like("p", "bob", 6).removed(),
                like("p", "bob", 5),
                like("p", "cy", 7));
        export("second", ALL, like("p", "cy", 7));
        settle();

        assertThat(readers.fields(Topic.EVENTS, "type", "user"))
                .containsExactly("like_created ann", "like_removed ann", "like_created cy");
        assertThat(readers.fields(Topic.EVENTS, "post_author", "at", "region", "cause"))
                .startsWith("writer 2030-01-01T10:31:00Z us write");
        readers.assertLikes(Set.of("p cy"));
    }

    @Test
    void exportRetractsLostWritesOfItsOwnPartition() {
        send(
                FeedRecord.Type.CHANGED,
                like("p", "lost", 1),
                like("p", "revived", 3).removed(),
                like("p", "late", 5),
                like("q", "other", 1));

        export("second", new FeedPartition(UserRange.ALL, new ShardSlice(0, 2)), like("p", "revived", 2));
        // An older like from another region arrives before the sweep has removed the lost one.
        send(FeedRecord.Type.CHANGED, like("p", "late", 4));
        settle();

        readers.assertLikes(Set.of("p revived", "p late", "q other"));
        assertThat(readers.fields(Topic.EVENTS, "user", "cause")).endsWith("revived export", "lost missing");
    }

    @Test
    void totalsFollowTheHourAndTheAuthorAndDisappearWithAnErasure() {
        List<Register> all = List.of(
                like("p", "ann", 1),
                like("p", "bob", 2),
                like("p", "bob", 40),
                register(Relation.LIKE, "p", Relation.UNKNOWN_LIKERS, 10, 1),
                register(Relation.AUTHOR, "p", "first", 1, 3),
                register(Relation.AUTHOR, "p", "second", 1, 4));
        all.forEach(register -> {
            send(FeedRecord.Type.CHANGED, register);
            settle();
        });
        assertThat(readers.counts(Topic.HOURLY, "hour"))
                .isEqualTo(Map.of("2030-01-01T10:00:00Z", 1L, "2030-01-01T11:00:00Z", 1L));
        assertThat(readers.counts(Topic.AUTHORS, "author")).isEqualTo(Map.of("second", 12L));
        assertThat(readers.table(Topic.STATE)).containsKeys("{\"post\":\"p\"}", "{\"post\":\"p\",\"user\":\"ann\"}");

        all.forEach(
                old -> send(FeedRecord.Type.CHANGED, register(Relation.of(old.relation()), "p", old.element(), 0, 50)));
        driver.advanceWallClockTime(MergeStage.TOMBSTONE_RETENTION.minusHours(25));
        assertThat(Stage.take(driver.getKeyValueStore("registers").all(), 10)).hasSize(5);
        driver.advanceWallClockTime(Duration.ofHours(26));
        settle();

        assertThat(Topic.values())
                .filteredOn(Topic::isCompacted)
                .allMatch(topic -> readers.table(topic).isEmpty());
        assertThat(List.of("registers", "pending-deltas", "posts", "hours", "author-totals"))
                .allMatch(store ->
                        Stage.take(driver.getKeyValueStore(store).all(), 1).isEmpty());
    }

    private static Register hide(String post, boolean isHidden, int minute) {
        return register(Relation.HIDES_COUNT, post, Relation.FLAG, isHidden ? 1 : 0, minute);
    }

    private static Register author(String user, int weight, int minute) {
        return register(Relation.AUTHOR, "p", user, weight, minute);
    }

    /** The driver runs only partition 0, so this stands in for the merge of some others. */
    private void loadPartitions(int from, int to) {
        TestInputTopic<String, byte[]> byPost = driver.createInputTopic(
                "likes.streams-by-post-repartition", new StringSerializer(), new ByteArraySerializer());
        IntStream.range(from, to).forEach(partition -> byPost.pipeInput("", Json.write(new Emitted.Loaded(partition))));
    }

    private void completeInitialLoad() {
        export("first", ALL);
        loadPartitions(1, settings.partitions());
        settle();
    }

    /** Sends changes, and returns the record of the post {@code p} in the topic of counts. */
    private String countAfter(Register... changes) {
        send(FeedRecord.Type.CHANGED, changes);
        settle();
        return String.valueOf(readers.table(Topic.COUNTS).get("p")).replace('"', '\'');
    }

    @Test
    void countSaysWhetherItIsHiddenEvenWithoutLikes() {
        completeInitialLoad();

        assertThat(countAfter(hide("p", true, 1))).isEqualTo("{'post':'p','count':0,'hidden':true}");
        assertThat(countAfter(like("p", "ann", 2))).isEqualTo("{'post':'p','count':1,'hidden':true}");
        assertThat(countAfter(hide("p", false, 4), hide("p", true, 3)))
                .isEqualTo("{'post':'p','count':1,'hidden':false}");
        assertThat(countAfter(hide("p", true, 5))).isEqualTo("{'post':'p','count':1,'hidden':true}");
        assertThat(countAfter(like("p", "ann", 6).removed())).isEqualTo("{'post':'p','count':0,'hidden':true}");
        assertThat(countAfter(hide("p", false, 7))).isEqualTo("null");
    }

    @Test
    void flagOfAHotPostIsNotDelayedWithItsLikes() {
        completeInitialLoad();

        send(FeedRecord.Type.CHANGED, like("p", "ann", 1), like("p", "bob", 2), hide("p", true, 3));

        assertThat(readers.fields(Topic.COUNTS, "count", "hidden")).containsExactly("1 false", "1 true");
    }

    @Test
    void countNamesTheNewestAuthorAndStaysHiddenWithoutOne() {
        completeInitialLoad();

        assertThat(countAfter(hide("p", true, 1), author("bob", 1, 3), author("ann", 1, 2)))
                .isEqualTo("{'post':'p','count':0,'hidden':true,'author':'bob'}");
        assertThat(countAfter(author("ann", 1, 4))).contains("'author':'ann'");
        assertThat(countAfter(author("ann", 0, 5))).contains("'author':'bob'");
        assertThat(countAfter(author("bob", 0, 6))).isEqualTo("{'post':'p','count':0,'hidden':true}");
        assertThat(countAfter(hide("p", false, 7))).isEqualTo("null");
        assertThat(Stage.take(driver.getKeyValueStore("posts").all(), 1)).isEmpty();
    }

    @Test
    void countsAreHiddenUntilEverySliceIsExported() {
        loadPartitions(1, settings.partitions());
        send(FeedRecord.Type.EXPORTED, like("p", "ann", 1), like("open", "ann", 1), author("writer", 1, 1));
        export("first", FeedPartition.parse("00000000-ffffffff:0/2"));
        settle();
        assertThat(readers.fields(Topic.COUNTS, "hidden", "author")).containsOnly("true");

        export("first", FeedPartition.parse("00000000-ffffffff:1/2"), hide("p", true, 0));

        assertThat(countAfter()).isEqualTo("{'post':'p','count':1,'hidden':true,'author':'writer'}");
        assertThat(readers.fields(Topic.COUNTS, "post", "hidden"))
                .contains("open false")
                .doesNotContain("p false");
    }

    @Slow
    @Test
    void countsAreRevealedInStepsOnceEveryPartitionIsLoaded() {
        int posts = MergeStage.SWEEP_ROWS + 10;
        export(
                "first",
                ALL,
                IntStream.range(0, posts)
                        .mapToObj(i -> like("p" + i, "ann", -5))
                        .toArray(Register[]::new));
        loadPartitions(2, settings.partitions());
        loadPartitions(2, settings.partitions());
        settle();
        assertThat(readers.fields(Topic.COUNTS, "hidden")).containsOnly("true");

        loadPartitions(1, 2);
        settle();
        assertThat(readers.counts(Topic.COUNTS, "hidden")).isEqualTo(Map.of("false", (long) posts));

        int records = read(Topic.COUNTS).size();
        loadPartitions(0, settings.partitions());
        settle();
        assertThat(read(Topic.COUNTS)).hasSize(records);
    }

    @Test
    void laterExportChangesOnlyTheFlagsThatDiffer() {
        completeInitialLoad();
        send(FeedRecord.Type.CHANGED, hide("p", true, 1), hide("lost", true, 1));
        Register[] likes = {like("p", "ann", 2), like("lost", "ann", 2), like("missed", "ann", 2)};
        send(FeedRecord.Type.CHANGED, likes);
        settle();
        int records = read(Topic.COUNTS).size();

        export = "second";
        send(FeedRecord.Type.EXPORTED, likes);
        settle();
        export("second", ALL, hide("p", true, 1), hide("missed", true, 3));
        settle();

        assertThat(readers.fields(Topic.COUNTS, "post", "hidden").stream().skip(records))
                .containsExactly("missed true", "lost false");
    }

    @Test
    void oldLikeDoesNotKeepTheIdOfThePostsAuthor() {
        send(FeedRecord.Type.CHANGED, like("p", "ann", 0));

        driver.advanceWallClockTime(MergeStage.TOMBSTONE_RETENTION.plusHours(1));

        assertThat(Stage.take(driver.getKeyValueStore("registers").all(), 1).toString())
                .contains("ann")
                .doesNotContain("writer");
    }

    @Test
    void replyEventNamesTheAuthorsButTheStateDoesNot() {
        Register at = register(Relation.REPLY, "c1", "c2", 1, 1);
        Register reply = new Register(
                at.relation(),
                at.subject(),
                "c2",
                1,
                Comment.CommentStatus.VISIBLE.kind(),
                1,
                "bob",
                JsonNodeFactory.instance.objectNode().put("text", "Hi"),
                new Context("writer", "ann", "cy", "", ""),
                at.sinceMicros(),
                at.version(),
                0);

        send(FeedRecord.Type.CHANGED, reply, reply.removed().withContext(Context.NONE));

        assertThat(readers.fields(
                        Topic.COMMENT_EVENTS, "type", "post", "post_author", "parent_author", "reply_to_author"))
                .containsExactly("comment_created p writer ann cy", "comment_removed p");
        assertThat(read(Topic.COMMENT_STATE).get(0).value).doesNotContain("writer", "ann");
    }

    @Test
    void commentsMergeByRankAndRelationsHaveTheirOwnTopics() {
        send(
                FeedRecord.Type.CHANGED,
                comment(new Comment(Comment.CommentStatus.VISIBLE, "ann", "Hi"), 1, 1),
                comment(new Comment(Comment.CommentStatus.FILTERED, "ann", "Hi"), 9, 2),
                comment(new Comment(Comment.CommentStatus.VISIBLE, "ann", "A concurrent edit"), 2, 3),
                comment(Comment.DELETED, 0, 2),
                register(Relation.named("follows", Relation.IdType.USER), "bob", "ann", 1, 1),
                register(Relation.COMMENT_LIKE, "c1", "bob", 1, 1));

        assertThat(readers.fields(Topic.COMMENT_EVENTS, "type", "delta", "status", "text"))
                .containsExactly("comment_created 1 visible Hi", "comment_updated 0 filtered Hi", "comment_removed -1");
        assertThat(readers.fields(Topic.COMMENT_EVENTS, "post", "post_author")).containsOnly("p writer");
        assertThat(readers.table(Topic.COMMENT_STATE)).isEmpty();
        assertThat(readers.fields(Topic.RELATION_EVENTS, "user", "relation", "target_type", "target"))
                .containsExactly("ann follows user bob", "bob comment_like comment c1");
        readers.assertLikes(Set.of());
    }

    @Test
    void notificationsOmitOldCanceledAndBlockedLikes() {
        send(
                FeedRecord.Type.CHANGED,
                register(Relation.AUTHOR, "p", "writer", 1, 0),
                register(Relation.BLOCKS, "writer", "troll", 1, 0),
                like("p", "old", -5),
                like("p", "troll", 0),
                like("p", "ann", 0),
                like("p", "bob", 0),
                like("p", "cy", 0),
                like("p", "cy", 1).withContext(Context.NONE),
                like("p", "cy", 2).removed());
        settle();
        assertThat(readers.values(Topic.NOTIFICATIONS)).isEmpty();
        settle();
        settle();

        assertThat(readers.fields(Topic.NOTIFICATIONS, "recipient", "text"))
                .containsExactlyInAnyOrder(
                        "writer bob and ann liked your post", "writer Your post has reached 4 likes");
    }

    @Test
    void likeWhileTheApplicationWaitedForItsPartitionsNotifies() {
        send(
                FeedRecord.Type.CHANGED,
                register(Relation.AUTHOR, "p", "writer", 1, -5),
                like("p", "earlier", -2),
                like("p", "ann", -1));
        pass(Duration.ofMinutes(1));

        assertThat(readers.fields(Topic.NOTIFICATIONS, "text")).containsExactly("ann liked your post");
    }

    @Test
    void notificationsOmitBannedUsers() {
        send(
                FeedRecord.Type.CHANGED,
                register(Relation.AUTHOR, "p", "writer", 1, 0),
                register(Relation.BAN, "troll", Relation.FLAG, 1, 0),
                like("p", "troll", 0),
                like("p", "ann", 0));
        IntStream.range(0, 3).forEach(round -> settle());

        assertThat(readers.fields(Topic.NOTIFICATIONS, "text"))
                .contains("ann liked your post")
                .noneMatch(text -> text.contains("troll"));
    }

    /** Returns the lines of a dump, each as its subject and element. */
    private List<String> dump(Path file) throws Exception {
        changelog.addAll(driver.createOutputTopic(
                        "likes.streams-registers-changelog", new ByteArrayDeserializer(), new ByteArrayDeserializer())
                .readKeyValuesToList());
        RegisterDump.write(
                records -> {
                    changelog.forEach(
                            record -> records.accept(new ConsumerRecord<>("", 0, 0, record.key, record.value)));
                    return 1;
                },
                file);
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .skip(1)
                    .map(line -> Change.parse(line).toRegister().key())
                    .map(key -> key.subject().id() + " " + key.element())
                    .toList();
        }
    }

    @Test
    void dumpNeedsAnExportOfEveryUserInEverySlice(@TempDir Path dir) throws Exception {
        Path file = dir.resolve("likes.gz");
        send(FeedRecord.Type.EXPORTED, like("p", "ann", 1));
        for (String part : List.of(
                "00000000-ffffffff:0/2", "80000000-ffffffff:1/2", "00000000-ffffffff:1/3", "00000000-7fffffff:1/2")) {
            assertThatThrownBy(() -> dump(file)).hasMessageContaining("only a part of the cluster");
            assertThat(dir).isEmptyDirectory();
            export(part, FeedPartition.parse(part), like("p", "ann", 1));
        }

        assertThat(dump(file)).containsExactly("p ann");
    }

    @Test
    void dumpOmitsRemovedAndRetractedRegistersBeforeAndAfterTheSweepButKeepsProofs(@TempDir Path dir) throws Exception {
        export("first", ALL, like("p", "lost", 1), register(Relation.ERASURE, "proofs", "user-0", 1, 1));
        export(
                "second",
                ALL,
                like("p", "ann", 1),
                like("p", "bob", 1),
                register(Relation.HIDES_COUNT, "p", "yes", 1, 1));
        send(FeedRecord.Type.CHANGED, like("p", "bob", 2).removed());

        assertThat(dump(dir.resolve("before.gz"))).containsExactly("p ann", "p yes", "proofs user-0");
        settle();
        assertThat(dump(dir.resolve("after.gz"))).containsExactly("p ann", "p yes", "proofs user-0");
        assertThat(readers.values(Topic.RELATION_EVENTS)).isEmpty();
    }

    @Test
    void dumpHasAnErasureOfWhichOnlyTheRemovedRequestHasArrived(@TempDir Path dir) throws Exception {
        export(
                "first",
                ALL,
                register(Relation.ERASURE, "user", "ann", 1, 1),
                register(Relation.ERASURE, "user", "cy", 1, 1));
        send(FeedRecord.Type.CHANGED, register(Relation.ERASURE, "user", "cy", 0, 2));

        assertThat(dump(dir.resolve("likes.gz")))
                .containsExactly("user ann", "proofs user-3d30f595070e858a9573e432377bea27");
    }

    private static Register reply(String id, Comment.CommentStatus status, long rank, Context context) {
        Register at = register(Relation.REPLY, "c1", id, 1, 0);
        boolean isDeleted = status == Comment.CommentStatus.DELETED;
        return new Register(
                at.relation(),
                at.subject(),
                id,
                1,
                status.kind(),
                rank,
                isDeleted ? null : "bob",
                isDeleted ? null : JsonNodeFactory.instance.objectNode().put("text", "Private words"),
                context,
                at.sinceMicros(),
                at.version(),
                0);
    }

    private void pass(Duration time) {
        driver.advanceWallClockTime(time);
        settle();
    }

    @Test
    void retractionReachesThoseWhoWereToldOfTheApproval() {
        Context context = new Context("writer", "ann", "", "", "");
        send(FeedRecord.Type.CHANGED, reply("c2", Comment.CommentStatus.PENDING, 1, Context.NONE));
        pass(Duration.ofMinutes(1));
        assertThat(readers.values(Topic.NOTIFICATIONS)).isEmpty();

        send(
                FeedRecord.Type.CHANGED,
                reply("c2", Comment.CommentStatus.VISIBLE, 8, context),
                reply("c2", Comment.CommentStatus.VISIBLE, 9, Context.NONE));
        pass(Duration.ofMinutes(1));
        assertThat(Stage.take(
                        driver.<byte[], byte[]>getKeyValueStore("notifications").all(), 100))
                .isNotEmpty()
                .noneMatch(row -> new String(row.value, UTF_8).contains("Private"));
        send(FeedRecord.Type.CHANGED, reply("c2", Comment.CommentStatus.DELETED, Body.FINAL, Context.NONE));
        pass(Duration.ofMinutes(2));

        assertThat(readers.fields(Topic.NOTIFICATIONS, "recipient", "type", "revision", "withdrawn", "text"))
                .containsExactlyInAnyOrder(
                        "ann replies 1 false bob replied to your comment",
                        "writer comments 1 false bob commented on your post",
                        "ann replies 2 true",
                        "writer comments 2 true");
    }

    @Test
    void malformedRecordsBecomeDeadLetters() {
        String valid = new String(
                Json.write(new FeedRecord(
                        FeedRecord.Type.CHANGED, export, settings.partitions(), like("p", "bad", 1), null)),
                UTF_8);
        List<String> malformed = List.of(
                "",
                "null",
                "{}",
                "\0".repeat(1_000_000),
                valid + "x",
                valid.replace("\"partitions\":12", "\"partitions\":6"),
                valid.replace("CHANGED", "EXPORT_END"),
                valid.replace("@us", ""),
                valid.replace("\"weight\":1,", ""),
                valid.replace("\"weight\":1", "\"weight\":2"),
                valid.replace("\"relation\":1", "\"relation\":8"),
                valid.replace("\"kind\":0", "\"kind\":99"),
                valid.replace("bad", "b".repeat(200)));
        malformed.forEach(value -> input.pipeInput(value.getBytes(UTF_8)));
        input.pipeInput("key", (byte[]) null);
        input.pipeInput(valid.replace("bad", "good")
                .replace("\"kind\"", "\"future\":1,\"kind\"")
                .getBytes(UTF_8));

        assertThat(read(Topic.DEAD_LETTERS))
                .hasSize(malformed.size() + 1)
                .allMatch(letter -> letter.value.length() < 900_000);
        readers.assertLikes(Set.of("p good"));
    }

    @Slow
    @Test
    void hotPostIsCombinedAndSweptInSteps() {
        int likes = MergeStage.SWEEP_ROWS + 10;
        IntStream.range(0, likes).forEach(user -> send(FeedRecord.Type.CHANGED, like("hot", "u" + user, -5)));
        settle();
        assertThat(readers.fields(Topic.COUNTS, "count")).containsExactly("1", "" + likes);

        // The second export ends while the scan for the first is under way.
        export("second", new FeedPartition(UserRange.ALL.halfWith(0), ShardSlice.ALL));
        driver.advanceWallClockTime(MergeStage.SWEEP_STEP);
        export("third", new FeedPartition(UserRange.ALL.halfWith(UserRange.POSITIONS - 1), ShardSlice.ALL));
        settle();

        readers.assertLikes(Set.of());
    }

    /** The model is a cluster that receives writes in any order and loses some, read by a connector that crashes. */
    @Slow
    @Test
    void topicsConvergeDespiteLostWritesRepeatedPagesAndAbandonedExports() {
        long seed = Long.getLong("seed", 1);
        System.out.println("LikesTopologyTest: -Dseed=" + seed);
        Random random = new Random(seed);
        List<Integer> minutes = IntStream.range(0, 1_500).boxed().collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(minutes, random);
        List<FeedPartition> partitions = Stream.of(
                        "00000000-7fffffff:0/2", "00000000-7fffffff:1/2", "80000000-ffffffff:0/1")
                .map(FeedPartition::parse)
                .toList();
        Map<FeedPartition, String> exports = new HashMap<>();
        List<Register> log = new ArrayList<>();
        for (int minute : minutes) {
            Register write = register(
                    Relation.LIKE, "p" + random.nextInt(2), "u" + random.nextInt(6), random.nextInt(2), minute);
            FeedPartition partition = partitions.stream()
                    .filter(each -> each.contains(write))
                    .findAny()
                    .orElseThrow();
            export = exports.getOrDefault(partition, partition.toString());
            log.add(write);
            send(FeedRecord.Type.CHANGED, write);
            switch (random.nextInt(10)) {
                case 0, 1 -> {
                    log.removeIf(each -> partition.contains(each) && random.nextBoolean());
                    export(
                            "export" + minute,
                            partition,
                            winners(log).filter(partition::contains).toArray(Register[]::new));
                    exports.put(partition, export);
                }
                case 2 -> {
                    // An export from a lagging node is never committed, and the task resumes from an old offset.
                    String resumed = export;
                    export(
                            "abandoned" + minute,
                            partition,
                            winners(log.subList(0, log.size() / 2))
                                    .filter(partition::contains)
                                    .toArray(Register[]::new));
                    export = resumed;
                    send(
                            FeedRecord.Type.CHANGED,
                            log.subList(log.size() / 2, log.size()).stream()
                                    .filter(partition::contains)
                                    .toArray(Register[]::new));
                }
                case 3 -> {
                    settle();
                    readers.assertLikes(winners(log)
                            .filter(like -> like.weight() > 0)
                            .map(like -> like.subject() + " " + like.element())
                            .collect(Collectors.toSet()));
                }
                default -> {}
            }
        }
    }

    private static Stream<Register> winners(List<Register> log) {
        return log.stream()
                .collect(Collectors.toMap(
                        Register::id,
                        each -> each,
                        BinaryOperator.maxBy(Comparator.comparing(Register::version)),
                        TreeMap::new))
                .values()
                .stream();
    }
}
