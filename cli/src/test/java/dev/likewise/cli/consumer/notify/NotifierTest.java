package dev.likewise.cli.consumer.notify;

import static dev.likewise.cli.consumer.notify.NotifierFixture.HOLD;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.cli.JsonObject;
import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.consumer.MaterializedView;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules, on virtual time. Ann is the author. */
@Slow
class NotifierTest {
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

    private long shownLikes() {
        return stage.shown().stream()
                .filter(message -> !message.text("type").equals("milestone"))
                .mapToLong(message -> message.number("likes"))
                .sum();
    }

    private void switchOff(String lines) throws IOException {
        stage.off = OptOuts.read(new BufferedReader(new StringReader(lines)));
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
    void likeRemovedDuringTheHoldProducesNoMessage() {
        like("alice");
        stage.pass(HOLD.minusSeconds(1));
        unlike("alice");
        stage.pass(ofHours(2));
        assertThat(stage.received).isEmpty();
        assertThat(stage.outcomes("canceled")).isEqualTo(1);

        like("alice");
        stage.pass(HOLD);
        assertThat(stage.texts()).containsExactly("alice liked your post");
    }

    @Test
    void furtherLikesUpdateTheMessageWithGrowingPauses() {
        like("bob");
        stage.pass(HOLD);
        like("carl");
        stage.pass(ofSeconds(59));
        assertThat(stage.received).hasSize(1);
        for (int user = 0; user < 21; user++) {
            like("u" + user);
        }
        stage.pass(ofSeconds(1));
        stage.pass(ofSeconds(59));
        like("alice");
        stage.pass(ofSeconds(60));
        assertThat(stage.received).hasSize(2);
        stage.pass(ofSeconds(1));

        assertThat(stage.texts())
                .containsExactly(
                        "bob liked your post", "carl and bob liked your post", "alice and 23 others liked your post");
        assertThat(stage.shown()).hasSize(1);
        assertThat(stage.received)
                .extracting(message -> message.number("revision"))
                .containsExactly(1L, 2L, 3L);
        assertThat(stage.shown().get(0).texts("names")).hasSize(3);
    }

    @Test
    void afterADayANewMessageBegins() {
        like("bob");
        stage.pass(HOLD);
        stage.pass(NotificationRules.MESSAGE_LIFETIME);
        like("alice");
        stage.pass(HOLD);

        assertThat(stage.texts()).containsExactly("bob liked your post", "alice liked your post");
        assertThat(stage.shown()).hasSize(2);
    }

    @Test
    void tenThousandLikesInAMinuteMakeAHandfulOfMessages() {
        for (int user = 0; user < 10_000; user++) {
            like("u" + user);
            if (user % 167 == 166) {
                stage.pass(ofSeconds(1));
            }
        }
        stage.pass(ofMinutes(1));
        stage.pass(ofHours(3));

        assertThat(stage.received)
                .extracting(message -> message.text("type") + " " + message.number("likes"))
                .containsExactly("likes 167", "milestone 1000", "sum 2", "milestone 10000", "likes 1000", "sum 9000");
        assertThat(stage.texts()).endsWith("You got 9,000 more likes");
        assertThat(received("sum")).allMatch(sum -> sum.texts("names").isEmpty() && !sum.has("post"));
    }

    @Test
    void summariesEndAfterTheBurst() {
        for (int user = 0; user < 1001; user++) {
            like("u" + user);
        }
        stage.pass(ofMinutes(5));
        stage.like("p2", "bob", "ann");
        stage.pass(NotificationRules.SUMS_DURATION);
        stage.like("p2", "alice", "ann");
        stage.pass(HOLD);

        assertThat(stage.texts()).endsWith("You got 2 more likes", "alice liked your post");
    }

    @Test
    void recipientAtTheLimitGetsASummaryOfTheRest() {
        for (int post = 0; post < 120; post++) {
            stage.like("p" + post, "bob", "ann");
            stage.skip(ofSeconds(25));
            stage.follow();
        }
        assertThat(stage.received).hasSize(20);
        stage.like("other", "bob", "carl");
        stage.pass(HOLD);
        assertThat(stage.received).hasSize(21);

        stage.pass(ofHours(1));

        assertThat(received("likes")).hasSize(20);
        assertThat(stage.texts()).endsWith("You got 101 more likes");
    }

    @Test
    void aLaterUnlikeCorrectsTheMessageQuietly() {
        like("alice", "bob");
        stage.pass(HOLD);
        unlike("bob");
        stage.pass(ofMinutes(1));
        unlike("alice");
        stage.pass(ofMinutes(2));

        assertThat(stage.texts()).containsExactly("bob and alice liked your post", "alice liked your post", "");
        assertThat(stage.received).extracting(message -> message.flag("quiet")).containsExactly(false, true, true);
        assertThat(stage.received)
                .extracting(message -> message.flag("withdrawn"))
                .containsExactly(false, false, true);
    }

    @Test
    void likeRemovedBeforeTheNextUpdateProducesNoUpdate() {
        like("alice", "bob", "carl");
        stage.pass(HOLD);
        like("dora");
        stage.pass(ofSeconds(30));
        unlike("dora");
        stage.pass(ofHours(1));
        assertThat(stage.received).hasSize(1);

        like("dora");
        stage.pass(HOLD);
        assertThat(stage.shown().get(0).flag("quiet")).isFalse();
    }

    @Test
    void repeatedLikingNotifiesOnce() {
        for (int round = 0; round < 30; round++) {
            like("bob");
            stage.follow();
            stage.skip(ofMinutes(5));
            stage.follow();
            unlike("bob");
            stage.skip(ofMinutes(5));
            stage.follow();
        }
        like("bob");
        stage.pass(ofHours(2));

        assertThat(stage.received).filteredOn(message -> !message.flag("quiet")).hasSize(1);
        assertThat(stage.received).hasSizeLessThan(12);
        assertThat(shownLikes()).isEqualTo(1);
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
    void rewriteOfTheSameLikeDoesNotNotify() {
        like("alice");
        stage.pass(HOLD);
        like("alice");
        stage.pass(ofHours(1));

        assertThat(stage.texts()).containsExactly("alice liked your post");
    }

    @Test
    void visitorsAreCountedButNeverNamed() {
        like(Relation.VISITOR_PREFIX + "one");
        stage.pass(HOLD);
        like(Relation.VISITOR_PREFIX + "two");
        stage.pass(ofMinutes(1));
        like("alice", Relation.VISITOR_PREFIX + "three");
        stage.pass(ofMinutes(2));

        assertThat(stage.texts())
                .containsExactly(
                        "Somebody liked your post", "2 people liked your post", "alice and 3 others liked your post");
        assertThat(stage.received.toString()).doesNotContain("visitor");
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
    void optOutsSuppressMessages() throws IOException {
        switchOff("all\nsome\tpost\tsome-1\nlikes\tlikes\nstones\tmilestones\n");
        for (String post : List.of("all-1", "some-1", "some-2", "likes-1", "stones-1")) {
            String author = post.substring(0, post.indexOf('-'));
            stage.write(RegisterKey.base(post), 999, author, stage.now());
            stage.like(post, "bob", author);
        }
        stage.pass(ofMinutes(1));

        assertThat(stage.received)
                .extracting(message -> message.text("post") + " " + message.text("type"))
                .containsExactlyInAnyOrder("some-2 likes", "some-2 milestone", "likes-1 milestone", "stones-1 likes");
        assertThat(stage.outcomes("switched_off")).isEqualTo(3);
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
}
