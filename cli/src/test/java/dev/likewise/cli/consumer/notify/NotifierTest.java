package dev.likewise.cli.consumer.notify;

import static dev.likewise.cli.consumer.notify.NotifierFixture.HOLD;
import static dev.likewise.crdt.Comment.CommentStatus.DELETED;
import static dev.likewise.crdt.Comment.CommentStatus.FILTERED;
import static dev.likewise.crdt.Comment.CommentStatus.PENDING;
import static dev.likewise.crdt.Comment.CommentStatus.VISIBLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.JsonObject;
import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.consumer.MaterializedView;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.notifications.NotificationRules;
import dev.likewise.notifications.OptOuts;
import dev.likewise.testkit.Slow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** What the notifier adds to the rules: the view, exports, restarts and the outbox. Ann is the author. */
@Slow
class NotifierTest {
    private static final long ADDED = 1;
    private static final long EDITED = 2;
    private static final long MODERATED = 3;
    private static final Context ON_POST = new Context("ann", "", "", "", "");

    @TempDir
    Path dir;

    private NotifierFixture stage;

    @BeforeEach
    void start() {
        stage = new NotifierFixture(dir.resolve("usual"), NotifierFixture.USUAL);
        stage.export(List.of());
    }

    @AfterEach
    void stop() {
        stage.close();
    }

    private void like(String... users) {
        for (String user : users) {
            stage.like("p1", user, "ann");
        }
    }

    private void unlike(String user) {
        stage.unlike("p1", user, "ann");
    }

    private void baseCount(int likes) {
        stage.write(RegisterKey.base("p1"), likes, "ann", stage.now());
    }

    private List<JsonObject> received(String type) {
        return stage.received.stream()
                .filter(message -> message.text("type").equals(type))
                .toList();
    }

    private List<Long> milestones() {
        return received("milestone").stream()
                .map(message -> message.number("likes"))
                .toList();
    }

    private void switchOff(String lines) throws IOException {
        stage.off = OptOuts.read(new BufferedReader(new StringReader(lines)));
    }

    private static RegisterKey comment(String id) {
        return new RegisterKey(Subject.comments("p1"), id);
    }

    private static RegisterKey follower(String user) {
        return new RegisterKey(new Subject(Relation.named("follows", Relation.IdType.USER), "ann"), user);
    }

    private FeedLine written(RegisterKey comment, String author, CommentStatus status, long rank, Context context) {
        Content content = new Content(rank, author, "{\"text\":\"Private words\"}");
        return stage.change(comment, 1, status.kind(), content, context, stage.now());
    }

    /** Returns all keys and values of the view. */
    private String stored() throws RocksDBException {
        StringBuilder all = new StringBuilder();
        try (RocksDB db = RocksDB.openReadOnly(dir.resolve("usual").toString());
                RocksIterator row = db.newIterator()) {
            for (row.seekToFirst(); row.isValid(); row.next()) {
                all.append(new String(row.key(), ISO_8859_1)).append(new String(row.value(), ISO_8859_1));
            }
        }
        return all.toString();
    }

    @Test
    void aLikeIsHeldAndThenMakesAMessage() {
        like("alice");
        stage.pass(HOLD.minusSeconds(1));
        assertThat(stage.received).isEmpty();

        stage.pass(ofSeconds(1));

        assertThat(stage.received).hasSize(1);
        String id = stage.received.get(0).text("message_id");
        assertThat(stage.received.get(0))
                .hasToString(
                        "{\"type\":\"likes\",\"delivery_id\":\"ID-1\",\"message_id\":\"ID\",\"revision\":1,"
                                        .replace("ID", id)
                                + "\"timestamp\":\"2030-01-01T00:00:10.000Z\",\"recipient\":\"ann\",\"post\":\"p1\",\"likes\":1,"
                                + "\"names\":[\"alice\"],\"quiet\":false,\"withdrawn\":false,\"text\":\"alice liked your post\"}");
    }

    @Test
    void ineligibleLikesDoNotNotify() {
        like("ann");
        stage.like("p2", "bob", "");
        stage.write(RegisterKey.like("p1", "imported"), 1, "ann", stage.now().minus(ofHours(25)));
        stage.write(
                new RegisterKey(new Subject(Relation.named("shares", Relation.IdType.POST), "p1"), "bob"),
                1,
                "ann",
                stage.now());
        baseCount(50_000);
        stage.pass(ofHours(1));

        assertThat(stage.received).isEmpty();
        assertThat(List.of("own", "no_author", "old")).allMatch(outcome -> stage.outcomes(outcome) == 1);
    }

    @Test
    void blockedAndRestrictedUsersAreNotAnnounced() {
        RegisterKey blocksBob = new RegisterKey(new Subject(Relation.BLOCKS, "ann"), "bob");
        like("bob", "carl", "dora");
        stage.set(blocksBob, true);
        stage.set(new RegisterKey(new Subject(Relation.RESTRICTS, "ann"), "carl"), true);
        stage.like("p2", "bob", "zoe");
        stage.pass(HOLD);
        assertThat(stage.texts()).containsExactly("dora liked your post", "bob liked your post");

        stage.set(new RegisterKey(new Subject(Relation.BLOCKS, "ann"), "dora"), true);
        stage.set(blocksBob, false);
        unlike("bob");
        like("bob");
        stage.pass(ofMinutes(1));
        assertThat(stage.texts()).hasSize(3).endsWith("bob liked your post");
    }

    @Test
    void recipientWhoHidesCountsGetsNoNumbersOrMilestones() {
        stage.set(RegisterKey.hideAllCounts("ann"), true);
        baseCount(998);
        like("alice", "bob", "carl");
        stage.pass(ofMinutes(1));

        assertThat(stage.texts()).containsExactly("carl and others liked your post");
        assertThat(stage.received.get(0).members()).doesNotContainKey("likes");
    }

    @Test
    void optOutSuppressesAPendingUpdate() throws IOException {
        like("alice");
        stage.pass(HOLD);
        like("bob");
        stage.pass(HOLD);
        switchOff("ann");
        stage.pass(ofHours(1));

        assertThat(stage.received).hasSize(1);
    }

    @Test
    void aMilestoneComesOnceAlthoughTheCountGoesUpAndDown() {
        baseCount(999);
        like("alice");
        stage.pass(HOLD.minusSeconds(1));
        unlike("alice");
        stage.pass(ofMinutes(1));
        assertThat(stage.received).isEmpty();

        for (String user : List.of("bob", "carl", "dora")) {
            like(user);
            stage.pass(HOLD);
            unlike(user);
            stage.pass(HOLD);
            stage.restart();
        }
        assertThat(milestones()).containsExactly(1000L);

        baseCount(9_999);
        like("eve");
        stage.pass(HOLD);
        assertThat(milestones()).containsExactly(1000L, 10_000L);
        assertThat(stage.texts()).contains("Your post has reached 10,000 likes");
    }

    @Test
    void theFirstExportMakesNoMessageEvenIfItIsKilled() {
        stage.close();
        stage = new NotifierFixture(dir.resolve("new"), NotifierFixture.USUAL);
        List<FeedLine> registers = List.of(
                stage.change(RegisterKey.base("p1"), 999, "ann", stage.now()),
                stage.change(RegisterKey.like("p1", "alice"), 1, "ann", stage.now()));
        stage.idle();
        stage.notifier.exportBegins();
        stage.notifier.exported(registers.subList(0, 1));
        stage.restart();
        stage.export(registers);
        stage.pass(ofMinutes(1));
        unlike("alice");
        like("bob");
        stage.pass(ofMinutes(1));

        assertThat(stage.texts()).containsExactly("bob liked your post");
    }

    @Test
    void resyncExportAnnouncesOnlyRecentLikes() {
        like("known", "lost");
        stage.pass(HOLD);
        like("held");
        stage.follow();
        stage.skip(ofHours(1));

        stage.export(List.of(
                stage.change(RegisterKey.like("p1", "known"), 1, "ann", stage.now()),
                stage.change(
                        RegisterKey.like("p1", "missed"), 1, "ann", stage.now().minus(ofMinutes(30))),
                stage.change(
                        RegisterKey.like("p1", "old"), 1, "ann", stage.now().minus(ofHours(30)))));
        stage.pass(ofMinutes(5));

        assertThat(stage.texts()).endsWith("missed and known liked your post");
        assertThat(stage.received.toString()).doesNotContain("held");
    }

    @Test
    void restartDuringTheHoldNeitherLosesNorDuplicatesMessages() {
        like("alice");
        stage.pass(ofSeconds(5));
        stage.restart();
        stage.pass(ofSeconds(4));
        assertThat(stage.received).isEmpty();
        stage.pass(ofSeconds(1));
        stage.restart();
        stage.pass(ofHours(1));

        assertThat(stage.texts()).containsExactly("alice liked your post");
    }

    @Test
    void aHeldLikeWaitsForItsUnlikeInTheBacklog() {
        like("alice");
        stage.follow();
        for (int user = 0; user < 5; user++) {
            stage.like("p2", "u" + user, "ann");
        }
        unlike("alice");
        stage.skip(ofHours(3));

        stage.restart();
        while (stage.readPage(1)) {
            stage.skip(ofSeconds(20));
        }
        stage.pass(ofHours(1));

        assertThat(stage.texts()).containsExactly("u4 and 4 others liked your post");
    }

    @Test
    void endlessBacklogDelaysMessagesForABoundedTime() {
        like("alice");
        stage.follow();
        stage.skip(Notifier.CATCH_UP_MAX);
        for (int batch = 0; batch < 3; batch++) {
            stage.notifier.idle();
        }

        assertThat(stage.texts()).containsExactly("alice liked your post");
    }

    @Test
    void aFullOutboxStopsTheReadingAndLosesNothing() {
        stage.outboxMax = 3;
        stage.restart();
        stage.receiverIsDown(true);
        for (int author = 0; author < 10; author++) {
            stage.like("p" + author, "bob", "a" + author);
        }
        stage.pass(ofMinutes(10));
        assertThat(stage.meters.get("likewise.notify.outbox.messages").gauge().value())
                .isEqualTo(3);
        assertThat(stage.meters
                        .get("likewise.notify.outbox.age.seconds")
                        .gauge()
                        .value())
                .isEqualTo(590);
        stage.like("late", "bob", "ann");
        stage.follow();
        assertThat(stage.notifier.cursor()).contains("10");

        stage.restart();
        stage.idle();
        AtomicInteger pauses = new AtomicInteger();
        stage.waitsOn = () -> {
            stage.receiverIsDown(pauses.incrementAndGet() < 5);
            return true;
        };
        stage.pass(ofMinutes(1));

        assertThat(pauses).hasValueGreaterThanOrEqualTo(5);
        assertThat(stage.received).hasSize(11);
        assertThat(stage.shown()).hasSize(11);
        assertThat(stage.meters
                        .get("likewise.notify.outbox.age.seconds")
                        .gauge()
                        .value())
                .isZero();
    }

    @Test
    void channelReceivesALongOutboxInBatches() {
        stage.outboxMax = 10_000;
        stage.restart();
        stage.receiverIsDown(true);
        for (int author = 0; author < Outbox.IN_FLIGHT_MAX + 5; author++) {
            stage.like("p" + author, "bob", "a" + author);
        }
        stage.pass(HOLD);

        stage.receiverIsDown(false);
        assertThat(stage.received).hasSize(Outbox.IN_FLIGHT_MAX);
        stage.follow();
        assertThat(stage.received).hasSize(Outbox.IN_FLIGHT_MAX + 5);
    }

    @Test
    void noRowIsLeftADayAfterThePostIsErased() {
        baseCount(999);
        like("alice", "bob");
        stage.like("p2", "alice", "ann");
        stage.pass(ofMinutes(1));
        unlike("alice");
        unlike("bob");
        baseCount(0);
        stage.pass(NotificationRules.MESSAGE_LIFETIME.plusHours(2));
        stage.close();

        List<Character> tables = new ArrayList<>();
        try (MaterializedView view =
                        MaterializedView.open(dir.resolve("usual"), (moves, batch) -> {}, Clock.systemUTC());
                MaterializedView.Batch batch = view.batch()) {
            batch.scan(new byte[0], 100).forEach(row -> tables.add((char) row.key()[0]));
        }
        stage.start();

        assertThat(tables)
                .as("the size of the outbox, the notifier's own row, and the last delivery's number")
                .containsExactly('n', 'o', 'p');
    }

    @Test
    void commentsTheirLikesAndFollowsReachTheRules() {
        RegisterKey reply = new RegisterKey(Subject.replies("p1", "c1"), "r1");
        RegisterKey like = new RegisterKey(Subject.likesOfComment("p1", "c1"), "cy");
        stage.write(written(comment("c1"), "bob", VISIBLE, ADDED, ON_POST));
        stage.write(written(reply, "ann", VISIBLE, ADDED, new Context("ann", "bob", "", "", "")));
        stage.write(stage.change(like, 1, 0, Content.NONE, new Context("ann", "", "", "bob", ""), stage.now()));
        stage.set(follower("dora"), true);
        stage.pass(ofMinutes(5));
        assertThat(stage.texts())
                .containsExactlyInAnyOrder(
                        "bob commented on your post",
                        "ann replied to your comment",
                        "cy liked your comment",
                        "dora followed you");

        stage.write(written(reply, "", DELETED, Body.FINAL, Context.NONE));
        stage.pass(ofMinutes(5));
        assertThat(received("replies"))
                .extracting(message -> message.flag("withdrawn"))
                .containsExactly(false, true);
    }

    @Test
    void lateAddOrEditDoesNotBeatADeletionOrAVerdict() {
        stage.write(written(comment("c1"), "", DELETED, Body.FINAL, Context.NONE));
        stage.write(written(comment("c2"), "cy", FILTERED, MODERATED, ON_POST));
        stage.follow();
        stage.restart();
        stage.write(written(comment("c1"), "bob", VISIBLE, ADDED, ON_POST));
        stage.write(written(comment("c2"), "cy", VISIBLE, EDITED, ON_POST));
        stage.pass(ofHours(1));

        assertThat(stage.received).isEmpty();
    }

    @Test
    void commentsAndFollowsOfTheFirstExportNotifyNobody() {
        stage.close();
        stage = new NotifierFixture(dir.resolve("new"), NotifierFixture.USUAL);
        stage.export(List.of(
                written(comment("c1"), "bob", VISIBLE, ADDED, ON_POST),
                stage.change(follower("bob"), 1, "", stage.now())));
        stage.write(written(comment("c1"), "bob", VISIBLE, EDITED, ON_POST));
        stage.pass(ofHours(1));

        assertThat(stage.received).isEmpty();
    }

    @Test
    void textIsNeverStoredAndErasedIdsDisappear() throws RocksDBException {
        Instant since = stage.now();
        RegisterKey reply = new RegisterKey(Subject.replies("p1", "by-erased-other"), "reply-1");
        stage.write(written(reply, "erased-user", VISIBLE, ADDED, new Context("ann", "erased-other", "", "", "")));
        stage.write(written(comment("comment-1"), "erased-user", PENDING, ADDED, ON_POST));
        stage.set(follower("erased-user"), true);
        stage.pass(ofMinutes(1));
        assertThat(stored()).contains("erased-user", "erased-other", "reply-1").doesNotContain("Private");

        for (RegisterKey erased : List.of(reply, comment("comment-1"))) {
            stage.write(stage.change(erased, 0, 0, new Content(Body.FINAL, "", ""), Context.NONE, since));
        }
        stage.set(follower("erased-user"), false);
        stage.pass(ofDays(9));

        assertThat(stored()).doesNotContain("erased-", "reply-1", "comment-1");
    }
}
