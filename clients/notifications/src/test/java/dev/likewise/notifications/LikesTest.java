package dev.likewise.notifications;

import static dev.likewise.notifications.Notification.MessageType.LIKES;
import static dev.likewise.notifications.Notification.MessageType.MILESTONE;
import static dev.likewise.notifications.Notification.MessageType.SUM;
import static dev.likewise.notifications.RulesFixture.HOLD;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.notifications.Notification.MessageType;
import dev.likewise.notifications.NotificationRules.Outcome;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules for the likes of posts, on virtual time. Ann is the author. */
class LikesTest {
    private final RulesFixture stage = new RulesFixture(RulesFixture.USUAL);

    private void like(String... users) {
        for (String user : users) {
            stage.like("p1", user, "ann");
        }
    }

    private void unlike(String user) {
        stage.unlike("p1", user, "ann");
    }

    private List<Notification> received(MessageType type) {
        return stage.received.stream().filter(message -> message.type() == type).toList();
    }

    private long shownLikes() {
        return stage.shown().stream()
                .filter(message -> message.type() != MILESTONE)
                .mapToLong(message -> message.counts().get(LIKES))
                .sum();
    }

    @Test
    void likeRemovedDuringTheHoldProducesNoMessage() {
        like("alice");
        stage.pass(HOLD.minusSeconds(1));
        unlike("alice");
        stage.pass(ofHours(2));
        assertThat(stage.received).isEmpty();
        assertThat(stage.outcomes(Outcome.CANCELED)).isEqualTo(1);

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
        assertThat(stage.received).extracting(Notification::revision).containsExactly(1, 2, 3);
        assertThat(stage.shown().get(0).names()).hasSize(3);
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
                .extracting(message ->
                        message.type().label() + " " + message.counts().get(LIKES))
                .containsExactly("likes 167", "milestone 1000", "sum 2", "milestone 10000", "likes 1000", "sum 9000");
        assertThat(stage.texts()).endsWith("You got 9,000 more likes");
        assertThat(received(SUM))
                .allMatch(sum -> sum.names().isEmpty() && !sum.fields().containsKey("post"));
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

        assertThat(received(LIKES)).hasSize(20);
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
        assertThat(stage.received).extracting(Notification::quiet).containsExactly(false, true, true);
        assertThat(stage.received).extracting(Notification::withdrawn).containsExactly(false, false, true);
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
        assertThat(stage.shown().get(0).quiet()).isFalse();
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

        assertThat(stage.received).filteredOn(message -> !message.quiet()).hasSize(1);
        assertThat(stage.received).hasSizeLessThan(12);
        assertThat(shownLikes()).isEqualTo(1);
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
    void optOutsSuppressMessages() throws IOException {
        stage.switchOff("all\nsome\tpost\tsome-1\nlikes\tlikes\nstones\tmilestones\n");
        for (String post : List.of("all-1", "some-1", "some-2", "likes-1", "stones-1")) {
            String author = post.substring(0, post.indexOf('-'));
            stage.write(RegisterKey.base(post), 999, author, stage.now());
            stage.like(post, "bob", author);
        }
        stage.pass(ofMinutes(1));

        assertThat(stage.received)
                .extracting(message -> message.post() + " " + message.type().label())
                .containsExactlyInAnyOrder("some-2 likes", "some-2 milestone", "likes-1 milestone", "stones-1 likes");
        assertThat(stage.outcomes(Outcome.SWITCHED_OFF)).isEqualTo(3);
    }
}
