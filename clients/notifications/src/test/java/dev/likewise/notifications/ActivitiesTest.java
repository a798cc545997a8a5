package dev.likewise.notifications;

import static dev.likewise.crdt.Comment.CommentStatus.BLOCKED;
import static dev.likewise.crdt.Comment.CommentStatus.DELETED;
import static dev.likewise.crdt.Comment.CommentStatus.FILTERED;
import static dev.likewise.crdt.Comment.CommentStatus.PENDING;
import static dev.likewise.crdt.Comment.CommentStatus.VISIBLE;
import static dev.likewise.notifications.RulesFixture.HOLD;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.notifications.NotificationRules.Outcome;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for comments, replies, their likes and follows, on virtual time. Ann has written the post p1. */
class ActivitiesTest {
    private static final long ADDED = 1;
    private static final long EDITED = 2;
    private static final Relation FOLLOWS = Relation.named("follows", Relation.IdType.USER);

    private RulesFixture stage = new RulesFixture(RulesFixture.USUAL);
    private long verdicts = EDITED;

    private final class Written {
        private final RegisterKey key;
        private final String author;
        private Context context;
        private Instant since = stage.now();

        Written(Subject subject, String id, String author, Context context) {
            this.key = new RegisterKey(subject, id);
            this.author = author;
            this.context = context;
        }

        RegisterChange change(CommentStatus status, long rank) {
            Content content = new Content(rank, author, "{\"text\":\"Private words\"}");
            return stage.change(key, 1, status.kind(), content, context, since);
        }

        Written write(CommentStatus status, long rank) {
            stage.write(change(status, rank));
            return this;
        }

        Written add() {
            return write(VISIBLE, ADDED);
        }

        void moderate(CommentStatus status) {
            write(status, ++verdicts);
        }

        /** The marker has no author, and here no context either. */
        void delete() {
            stage.write(stage.change(key, 1, DELETED.kind(), new Content(Body.FINAL, "", "{}"), Context.NONE, since));
        }
    }

    private Written comment(String id, String author) {
        return comment("p1", id, author);
    }

    private Written comment(String post, String id, String author) {
        return new Written(Subject.comments(post), id, author, new Context("ann", "", "", "", ""));
    }

    private Written reply(String id, String author, String parentAuthor, String replyToAuthor) {
        return new Written(
                Subject.replies("p1", "by-" + parentAuthor),
                id,
                author,
                new Context("ann", parentAuthor, replyToAuthor, "", ""));
    }

    private void likeComment(String user, String commentAuthor, int weight) {
        stage.write(stage.change(
                new RegisterKey(Subject.likesOfComment("p1", "by-" + commentAuthor), user),
                weight,
                0,
                Content.NONE,
                weight == 0 ? Context.NONE : new Context("ann", "", "", commentAuthor, ""),
                stage.now()));
    }

    private static RegisterKey key(Relation relation, String owner, String user) {
        return new RegisterKey(new Subject(relation, owner), user);
    }

    private void follow(String user) {
        stage.set(key(FOLLOWS, "ann", user), true);
    }

    private static List<String> fields(List<Notification> messages, String... names) {
        return messages.stream()
                .map(message -> Stream.of(names)
                        .map(name -> message.fields().getOrDefault(name, "-").toString())
                        .collect(Collectors.joining(" "))
                        .strip())
                .toList();
    }

    private List<String> received(String... names) {
        return fields(stage.received, names);
    }

    @Test
    void eachTypeLinksToItsPostAndComment() {
        comment("c1", "bob").add();
        reply("r1", "ann", "bob", "").add();
        likeComment("cy", "bob", 1);
        follow("dora");
        stage.pass(HOLD.minusSeconds(1));
        assertThat(stage.received).isEmpty();
        stage.pass(ofHours(1));

        assertThat(received("recipient", "type", "post", "comment", "text"))
                .containsExactlyInAnyOrder(
                        "ann comments p1 c1 bob commented on your post",
                        "bob replies p1 r1 ann replied to your comment",
                        "bob comment_likes p1 by-bob cy liked your comment",
                        "ann followers - - dora followed you");
        assertThat(stage.received).allMatch(message -> message.counts().get(message.type()) == 1);
    }

    @Test
    void twentyCommentsInAMinuteProduceAHandfulOfNotifications() {
        for (int user = 0; user < 20; user++) {
            comment("c" + user, "u" + user).add();
            stage.pass(ofSeconds(3));
        }
        stage.pass(ofHours(3));

        assertThat(received("revision", "comments", "comment", "text"))
                .containsExactly(
                        "1 1 c0 u0 commented on your post", "2 20 c19 u19 and 19 others commented on your post");
    }

    @ParameterizedTest
    @EnumSource(names = "VISIBLE", mode = EnumSource.Mode.EXCLUDE)
    void commentThatDisappearsDuringTheHoldProducesNothing(CommentStatus status) {
        List<Written> both = List.of(
                comment("c1", "bob").add(), reply("r1", "bob", "cy", "dora").add());
        stage.pass(HOLD.minusSeconds(1));
        both.forEach(status == DELETED ? Written::delete : each -> each.moderate(status));
        stage.pass(ofHours(1));

        assertThat(stage.received).isEmpty();
        assertThat(stage.outcomes(Outcome.CANCELED)).isEqualTo(4);
    }

    @Test
    void heldCommentNotifiesOnceWhenItIsApprovedDaysLater() {
        Written held = comment("c1", "bob").write(PENDING, ADDED);
        comment("c2", "tom").write(BLOCKED, ADDED).write(BLOCKED, EDITED);
        stage.pass(ofDays(3));
        held.write(PENDING, EDITED);
        assertThat(stage.received).isEmpty();

        for (int verdict = 0; verdict < 2; verdict++) {
            held.moderate(VISIBLE);
            stage.pass(ofHours(1));
        }
        assertThat(received("quiet", "text")).containsExactly("false bob commented on your post");

        for (int round = 0; round < 2; round++) {
            held.moderate(FILTERED);
            stage.pass(ofHours(1));
            held.moderate(VISIBLE);
            stage.pass(ofDays(2));
        }
        assertThat(received("quiet", "withdrawn")).containsExactly("false false", "true true", "true false");
    }

    @Test
    void restoredCommentDoesNotNotifyAgainWhileItsDateIsRecent() {
        stage = new RulesFixture(new NotificationRules.Policy(HOLD, ofMinutes(1), ofDays(7), 20, 1000, 1000));
        Written comment = comment("c1", "bob").add();
        stage.pass(ofDays(3));
        comment.write(VISIBLE, EDITED).moderate(FILTERED);
        comment.moderate(VISIBLE);
        stage.pass(ofHours(1));

        assertThat(stage.received).hasSize(1);
    }

    @Test
    void deletionIsRetractedFromEverybodyWhoWasTold() {
        Written reply = reply("r1", "bob", "cy", "dora").add();
        likeComment("bob", "cy", 1);
        stage.pass(ofMinutes(5));
        stage.received.clear();
        reply.delete();
        likeComment("bob", "cy", 0);
        stage.pass(ofMinutes(5));

        assertThat(received("recipient", "type", "quiet", "withdrawn"))
                .containsExactlyInAnyOrder(
                        "ann comments true true",
                        "cy replies true true",
                        "dora replies true true",
                        "cy comment_likes true true");
    }

    @Test
    void severalCommentsOfOneUserGiveOneName() {
        Written first = comment("c1", "bob").add();
        comment("c2", "cy").add();
        Written last = comment("c3", "bob").add();
        stage.pass(ofMinutes(5));
        last.delete();
        stage.pass(ofMinutes(5));
        first.delete();
        stage.pass(ofMinutes(5));

        assertThat(received("comments", "comment", "names", "quiet", "text"))
                .containsExactly(
                        "3 c3 [bob, cy] false bob and cy commented on your post",
                        "2 c2 [cy, bob] true cy and bob commented on your post",
                        "1 c2 [cy] true cy commented on your post");
    }

    @Test
    void namesAreOrderedByTheirWritesAndNotByArrival() {
        RegisterChange earlier = comment("c1", "bob").change(VISIBLE, ADDED);
        comment("c2", "cy").add();
        stage.pass(ofSeconds(1));
        stage.write(earlier);
        stage.pass(ofMinutes(5));

        assertThat(fields(stage.shown(), "comment", "names")).containsExactly("c2 [cy, bob]");
    }

    @Test
    void textGivesNoNumberOfUsersThatTheMessageCannotKnow() {
        for (int comment = 0; comment < 150; comment++) {
            comment("c" + comment, "u" + comment % 5).add();
        }
        stage.pass(ofMinutes(5));

        assertThat(received("comments", "text")).containsExactly("150 u4 and others commented on your post");
    }

    @Test
    void nobodyIsToldTwiceOfOneReplyOrOfTheirOwn() {
        reply("r1", "bob", "ann", "ann").add();
        reply("r2", "bob", "cy", "cy").add();
        reply("r3", "ann", "ann", "dora").add();
        comment("c1", "ann").add();
        likeComment("cy", "cy", 1);
        stage.pass(ofHours(1));

        assertThat(received("recipient", "type", "comment"))
                .containsExactlyInAnyOrder("ann replies r1", "cy replies r2", "ann comments r2", "dora replies r3");
    }

    @Test
    void restoredReplyDoesNotNotifyItsRecipientInAnotherRole() {
        Written reply = reply("r1", "bob", "ann", "").add();
        stage.pass(ofMinutes(5));
        reply.moderate(FILTERED);
        // Ann has deleted her comment, but is still the post's author.
        reply.context = new Context("ann", "", "", "", "");
        reply.moderate(VISIBLE);
        stage.pass(ofHours(1));

        assertThat(received("type", "quiet")).containsExactly("replies false", "replies true", "replies true");
        assertThat(fields(stage.shown(), "replies", "withdrawn")).containsExactly("1 false");
    }

    @Test
    void blocksOfTheRecipientAndOfThePostsAuthorApply() {
        stage.set(key(Relation.BLOCKS, "ann", "tom"), true);
        stage.set(key(Relation.RESTRICTS, "ann", "rita"), true);
        stage.set(key(Relation.BLOCKS, "cy", "bob"), true);
        for (String user : List.of("tom", "rita", "bob")) {
            reply("r-" + user, user, "cy", "").add();
            likeComment(user, "cy", 1);
            follow(user);
        }
        // Tom is told as usual, because silence would reveal the block.
        likeComment("ann", "tom", 1);
        stage.pass(ofHours(1));

        assertThat(received("recipient", "text"))
                .containsExactlyInAnyOrder(
                        "cy rita replied to your comment",
                        "cy rita liked your comment",
                        "ann bob commented on your post",
                        "ann bob followed you",
                        "tom ann liked your comment");
    }

    @Test
    void banSilencesEveryActivityOfItsUserUntilItEnds() {
        comment("before", "tom").add();
        stage.ban("tom", "{}");
        stage.ban("rita", "{\"until\":\"" + stage.now().plus(ofMinutes(30)) + "\"}");
        for (String user : List.of("tom", "rita")) {
            reply("r-" + user, user, "cy", "").add();
            likeComment(user, "cy", 1);
            follow(user);
        }
        stage.pass(ofHours(1));
        assertThat(stage.received).isEmpty();

        comment("ended", "rita").add();
        comment("still", "tom").add();
        stage.pass(ofHours(1));
        stage.ban("tom", null);
        stage.like("p2", "tom", "ann");
        stage.pass(ofHours(1));

        assertThat(stage.texts()).containsExactly("rita commented on your post", "tom liked your post");
    }

    @Test
    void blockSilencesCommentsThatAwaitTheNextRevision() {
        for (int comment = 0; comment < 20; comment++) {
            comment("c" + comment, "tom").add();
            stage.pass(ofSeconds(2));
        }
        stage.pass(HOLD);
        stage.set(key(Relation.BLOCKS, "ann", "tom"), true);
        stage.pass(ofHours(1));

        assertThat(received("quiet", "withdrawn", "comment")).containsExactly("false false c0", "true true -");
    }

    @Test
    void repeatedFollowingNotifiesOnceAndVisitorsAreNotNamed() {
        for (int round = 0; round < 20; round++) {
            stage.set(key(FOLLOWS, "ann", "bob"), round % 2 == 0);
            stage.pass(ofMinutes(1));
        }
        assertThat(received("quiet")).containsOnlyOnce("false");

        follow(Relation.VISITOR_PREFIX + "one");
        stage.set(key(Relation.named("mutes", Relation.IdType.USER), "ann", "cy"), true);
        stage.pass(ofHours(2));
        assertThat(fields(stage.shown(), "names", "text")).containsExactly("[] Somebody followed you");
    }

    @Test
    void recipientWhoHidesCountsGetsNoNumbers() {
        stage.set(RegisterKey.hideAllCounts("ann"), true);
        for (String user : List.of("bob", "cy", "dora")) {
            comment("c-" + user, user).add();
            follow(user);
        }
        stage.pass(ofHours(1));

        assertThat(received("comments", "followers", "text"))
                .containsExactlyInAnyOrder(
                        "- - dora and others commented on your post", "- - dora and others followed you");
    }

    @Test
    void oldDataNotifiesNobody() {
        Written imported = comment("c2", "cy");
        imported.since = stage.now().minus(ofHours(25));
        imported.add().moderate(FILTERED);
        imported.moderate(VISIBLE);
        stage.write(key(FOLLOWS, "ann", "cy"), 1, "", imported.since);
        stage.pass(ofHours(1));

        assertThat(stage.received).isEmpty();
    }

    @Test
    void optOutsApplyPerTypeAndPerPost() throws IOException {
        stage.switchOff("ann\tpost\tp1\nann\tfollowers\nbob\treplies\ncy\tcomment_likes\ndora\tpost\tp1\n");
        comment("p2", "c1", "zoe").add();
        follow("zoe");
        for (String user : List.of("bob", "cy", "dora")) {
            reply("r-" + user, "zoe", user, "").add();
            likeComment("zoe", user, 1);
        }
        stage.pass(ofHours(1));

        assertThat(received("recipient", "type", "post"))
                .containsExactlyInAnyOrder("ann comments p2", "bob comment_likes p1", "cy replies p1");
    }

    @Test
    void replyInAThreadThatTheRecipientCannotSeeNotifiesNobody() {
        Written underHidden = reply("r1", "troll", "troll", "");
        underHidden.context = new Context("ann", "troll", "", "", "filtered");
        underHidden.add();
        stage.set(new RegisterKey(new Subject(Relation.BLOCKS, "victim"), "rude"), true);
        reply("r2", "bob", "rude", "victim").add();

        stage.pass(HOLD);

        assertThat(received("recipient", "comment")).containsExactlyInAnyOrder("ann r2", "rude r2");
    }

    @Test
    void commentsDoNotTakeTheSlotOfTheSummary() {
        for (int post = 0; post < 30; post++) {
            comment("p" + post, "c" + post, "bob").add();
            stage.like("p" + post, "bob", "ann");
            stage.pass(HOLD);
        }

        assertThat(received("type")).hasSize(20).contains("sum");
    }

    @Test
    void floodOfLikesDelaysAReplyByAtMostAnHour() {
        for (int minute = 0; minute < 100; minute++) {
            for (int user = 0; user < 1_100 && minute % 9 == 5; user++) {
                stage.like("p" + user % 40, minute + "u" + user, "ann");
            }
            for (int post = 0; post < 40; post++) {
                stage.like("p" + post, "u" + minute, "ann");
            }
            if (minute == 30) {
                reply("r1", "bob", "ann", "").add();
            }
            stage.follow();
            stage.skip(ofMinutes(1));
            stage.follow();
        }

        assertThat(received("type", "comment", "timestamp"))
                .filteredOn(message -> message.startsWith("replies"))
                .containsExactly("replies r1 2030-01-01T01:01:00Z");
    }

    @Test
    void allTypesShareOneLimitAndTheSummaryNamesEach() throws IOException {
        for (int post = 0; post < 19; post++) {
            stage.like("p" + post, "bob", "ann");
        }
        stage.pass(HOLD);
        stage.like("p19", "bob", "ann");
        stage.pass(HOLD);
        for (int post = 0; post < 12; post++) {
            comment("p" + post, "c" + post, "bob").add();
        }
        follow("bob");
        likeComment("bob", "ann", 1);
        stage.pass(ofMinutes(55));
        assertThat(stage.received).hasSize(20);
        stage.switchOff("ann\tcomment_likes");
        stage.pass(ofMinutes(10));

        assertThat(received("type")).filteredOn("comments"::equals).hasSize(10);
        assertThat(fields(stage.shown(), "type", "likes", "comments", "followers", "comment_likes", "names", "text"))
                .contains("sum 1 2 1 - [] You got 1 more like, 2 more comments and 1 more follower");
    }

    @Test
    void steadyStreamOfCommentsDoesNotStarveTheSummary() {
        for (int minute = 0; minute < 180; minute++) {
            comment("p" + minute, "c" + minute, "bob").add();
            stage.follow();
            stage.skip(ofMinutes(1));
        }

        assertThat(received("type")).contains("sum");
    }
}
