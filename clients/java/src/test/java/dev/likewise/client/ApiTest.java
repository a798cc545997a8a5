package dev.likewise.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.client.UserClient.Detail;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every method of the client, against a real node that requires tokens. */
class ApiTest {
    private static TestCluster cluster;
    private static String url;
    private static Likewise likes;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        cluster = new TestCluster(dir);
        Node node = cluster.bootstrap(cluster.config("us")
                .with(Map.of(
                        "auth",
                        "jwt",
                        "jwt-secret-file",
                        Files.writeString(dir.resolve("secret"), TestTokens.SECRET)
                                .toString()))
                .with("rate-user", "0")
                .with("relation", "follows"));
        url = "http://127.0.0.1:" + node.httpAddress().getPort();
        likes = withToken("shop", "users:act likes:batch posts:write");
    }

    @AfterAll
    static void stop() {
        likes.close();
        cluster.close();
    }

    private static Likewise withToken(String user, String scopes) {
        String token = TestTokens.longLived(user, scopes);
        return Likewise.builder()
                .seed(url + "/")
                .token(() -> token)
                .attemptTimeout(Waits.TIMEOUT)
                .timeout(Waits.TIMEOUT)
                .build();
    }

    @Test
    void feedContinuesWhereItsExportBegan() {
        try (Likewise reader = withToken("search", "events:everything events:read")) {
            ChangeFeed all = reader.changeFeed(ChangeFeed.Content.EVERYTHING);
            ChangeFeed feed = all.users(all.ranges().get(0)).slice(0, 1);
            likes.as("reader").like("exported");
            ChangeFeed.FeedPage page = feed.export(Optional.empty());
            List<Change> exported = new ArrayList<>(page.changes());
            while (page.more()) {
                page = feed.continueExport(page.cursor());
                exported.addAll(page.changes());
            }
            likes.setAuthor("exported", "writer", false);
            likes.as("reader").unlike("exported");
            likes.as("reader").relation("follows").add("writer");

            assertThat(exported)
                    .anyMatch(change ->
                            change instanceof Change.Like like && like.post().equals("exported") && like.liked());
            assertThat(feed.changes(page.cursor()).changes())
                    .anyMatch(change -> change instanceof Change.Like like
                            && !like.liked()
                            && like.postAuthor().equals(Optional.of("writer")))
                    .anyMatch(change -> change instanceof Change.Relation follow
                            && follow.target().equals("writer")
                            && follow.active())
                    .anyMatch(change -> change instanceof Change.Other other
                            && other.recordType().equals("author"));
            assertThat(reader.changeFeed(ChangeFeed.Content.COUNTS)
                            .changes(page.cursor())
                            .changes())
                    .containsExactly(new Change.Count("exported", 0));
        }
        assertThatThrownBy(likes.changeFeed(ChangeFeed.Content.LIKES)::ranges)
                .satisfies(rejection("insufficient-scope"));
    }

    private static Consumer<Throwable> rejection(String type) {
        return thrown -> assertThat(thrown)
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        e -> assertThat(e.problem().type()).isEqualTo(type));
    }

    @Test
    void userCountsOnce() {
        TapResult first = likes.as("ann").like("sunrise");
        TapResult again = likes.as("ann").like("sunrise");

        assertThat(List.of(first.liked(), first.changed(), again.liked(), again.changed()))
                .containsExactly(true, true, true, false);
        assertThat(again.count()).hasValue(1);
        assertThat(again.display()).hasValue("1");
        assertThat(again.durability()).isEqualTo(Durability.NODE);
        assertThat(likes.as("bob").lookup("sunrise").liked()).isFalse();
        assertThat(likes.as("ann").unlike("sunrise").count()).hasValue(0);
    }

    @Test
    void replayedTapReportsThePresentState() {
        Tap tap = Tap.like("replay").withKey("from-the-device");
        likes.as("ann").tap(tap);
        likes.as("ann").unlike("replay");

        assertThat(likes.as("ann").tap(tap).liked()).isFalse();
        assertThat(likes.as("ann")
                        .tap(Tap.like("replay").at(Instant.now().minusSeconds(3_600)))
                        .superseded())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a/b", "a b+c", " padded ", "a,b", "what?", "100%", "a&user=b#c", "Jörg 😀", "{}", "..", "\"\\"})
    void anyIdWorksAsAUserAndAsAPost(String id) {
        UserClient user = likes.as(id);
        user.like(id);
        user.relation("saves").add(id);

        assertThat(user.lookup(id).liked()).isTrue();
        assertThat(user.likers(id).stream()).map(Listing.Entry::id).containsExactly(id);
        assertThat(user.likes().stream()).map(Listing.Entry::id).containsExactly(id);
        assertThat(user.relation("saves").lookup(List.of(id, "other")).values())
                .map(RelationState::active)
                .containsExactly(true, false);
    }

    @Test
    void invalidInputIsRejectedWithTheRemedy() {
        assertThatIllegalArgumentException().isThrownBy(() -> likes.as(""));
        assertThatIllegalArgumentException().isThrownBy(() -> likes.as("ann").like("half \uD83D"));
        assertThatIllegalArgumentException().isThrownBy(() -> Tap.unlike("p").withReaction("😂"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Likewise.builder().seed("localhost:8080"))
                .withMessageContaining("https://");
        assertThatThrownBy(() -> likes.as("ann").like("x".repeat(129)))
                .satisfies(rejection("bad-request"))
                .hasMessageContaining("128");
        assertThatThrownBy(() -> likes.as("ann").relation("folows").add("bob"))
                .satisfies(rejection("not-found"))
                .hasMessageContaining("follows");
    }

    @Test
    void tokenWithoutTheScopeActsOnlyForItsSubject() {
        try (Likewise own = withToken("ann", "")) {
            assertThatThrownBy(() -> own.as("bob").like("scoped"))
                    .satisfies(rejection("insufficient-scope"))
                    .hasMessageContaining("users:act");
            assertThat(own.as("ann").like("scoped").count()).hasValue(1);
            assertThat(own.self().lookup("scoped").liked()).isTrue();
        }
    }

    @Test
    void damagedSessionIsDiscarded() {
        likes.as("dee").like("cookie");
        String session = likes.as("dee").session().orElseThrow();

        assertThat(likes.as("dee", session.substring(3)).lookup("cookie").liked())
                .isTrue();
        assertThat(likes.as("dee").session()).isEmpty();
        assertThat(likes.as("dee", "a\r\nX-User-Id: root").lookup("cookie").liked())
                .isTrue();
    }

    @Test
    void feedPageHasEveryDetail() {
        likes.as("fan").tap(Tap.like("feed").withReaction("😂"));
        likes.as("fan").comments("feed").add("Nice");
        likes.as("reader").relation("follows").add("fan");
        likes.as("reader").relation("shares").add("feed");
        assertThat(likes.as("reader").tap(Tap.like("feed").withReaction("😮")).ownReactions())
                .containsExactly("😮");

        PostLikes post = likes.as("reader").lookup("feed", Detail.values());

        assertThat(post.count()).hasValue(2);
        assertThat(post.reactions()).isEqualTo(Map.of("😂", 1L, "😮", 1L));
        assertThat(post.ownReactions()).containsExactly("😮");
        assertThat(likes.as("reader").likers("feed").stream())
                .map(liker -> liker.id() + liker.reaction().orElseThrow())
                .containsExactly("reader😮", "fan😂");
        assertThat(likes.as("reader").likers("feed", "😂").stream())
                .map(Listing.Entry::id)
                .containsExactly("fan");
        assertThat(post.commentCount()).hasValue(1);
        assertThat(post.comments()).map(Comment::text).containsExactly(Optional.of("Nice"));
        assertThat(post.relations().get("shares").count()).hasValue(1);
        assertThat(post.viewers()).hasValue(0);
        assertThat(post.sample()).containsExactly(new PostLikes.Liker("fan", "😂", true));
    }

    @Test
    void sampleBeginsWithTheFollowsThatTheApplicationSupplies() {
        Stream.of("old", "b", "c", "d").forEach(user -> likes.as(user).like("sampled"));
        List<String> follows = IntStream.range(0, 600)
                .mapToObj(i -> i == 499 ? "old" : "stranger" + i)
                .toList();

        PostLikes post = likes.as("viewer")
                .lookup(List.of("sampled"), follows, Detail.SAMPLE)
                .get("sampled");

        assertThat(post.sample()).map(PostLikes.Liker::user).containsExactly("old", "d", "c");
        assertThat(post.sample()).map(PostLikes.Liker::followed).containsExactly(true, false, false);
    }

    @Test
    void hiddenCountIsNotZero() {
        likes.setAuthor("secret", "ann", true);

        TapResult result = likes.as("bob").like("secret");

        assertThat(result.hidden()).isTrue();
        assertThat(result.count()).isEmpty();
        assertThat(likes.as("bob").lookup("secret").count()).isEmpty();
        assertThat(likes.as("ann").lookup("secret").count()).hasValue(1);
    }

    @Test
    void largeReadsAreSplitAndKeepTheirOrder() {
        List<String> posts = IntStream.range(0, 450)
                .mapToObj(i -> "é".repeat(62) + (999 - i))
                .toList();
        likes.batch(posts.stream().map(post -> Tap.like(post).by("many")).toList());
        UserClient user = likes.as("many");

        assertThat(user.lookup(posts).keySet()).containsExactlyElementsOf(posts);
        assertThat(user.lookup(posts, Detail.SAMPLE).values()).hasSize(450).allMatch(PostLikes::liked);
        assertThat(user.relation("shares").lookup(posts).keySet()).containsExactlyElementsOf(posts);
        assertThat(user.likes().stream()).map(Listing.Entry::id).containsExactlyInAnyOrderElementsOf(posts);
        assertThat(user.lookup(List.of())).isEmpty();

        Map<String, LiveCount> live = new ConcurrentHashMap<>();
        try (Subscription subscription = likes.watch(posts, count -> live.put(count.id(), count))) {
            await().until(() -> live.size() == posts.size());
            assertThat(subscription.done()).isNotDone();
        }
    }

    @Test
    void batchReturnsWhatTheNodeRejects() {
        BatchResult result = likes.batch(List.of(
                Tap.like("batch").withReaction("😂").by("bob"),
                Tap.like("batch").by("bob"),
                Tap.unlike("batch").at(Instant.now().minusSeconds(60)).by("bob"),
                Tap.like("batch").withReaction("nonsense").by("cy")));

        assertThat(result.accepted()).isEqualTo(3);
        assertThat(result.rejected()).singleElement().satisfies(rejection -> {
            assertThat(rejection.tap().user()).isEqualTo("cy");
            assertThat(rejection.tap().tap().key()).isPresent();
            assertThat(rejection.problem().type()).isEqualTo("bad-request");
            assertThat(rejection.problem().isTemporary()).isFalse();
        });
        assertThat(likes.as("bob").lookup("batch", Detail.REACTIONS).ownReactions())
                .containsExactly("😂");
    }

    @Test
    void largeDelayedBatchLosesNoUnlike() {
        Instant time = Instant.now().minusSeconds(3);
        likes.batch(IntStream.range(0, 10_000)
                .mapToObj(i -> (i < 5_000 ? Tap.like("undone") : Tap.unlike("undone"))
                        .at(time)
                        .by("u" + i % 5_000))
                .toList());

        assertThat(likes.self().lookup("undone").count()).hasValue(0);
    }

    @Test
    void relationIsListedInBothDirections() {
        RelationClient follows = likes.as("fay").relation("follows");

        assertThat(follows.add("gus").count()).hasValue(1);
        assertThat(follows.users("gus").stream()).map(Listing.Entry::id).containsExactly("fay");
        assertThat(follows.targets().stream()).map(Listing.Entry::id).containsExactly("gus");
        assertThat(likes.as("gus").relation("follows").targetsOf("fay").stream())
                .hasSize(1);
        assertThat(follows.remove("gus").active()).isFalse();
    }

    @Test
    void removedFollowerCanReturnUntilBlocked() {
        RelationClient follows = likes.as("ivo").relation("follows");
        follows.add("jo");

        likes.as("jo").removeFollower("ivo");
        assertThat(follows.add("jo").changed()).isTrue();
        likes.as("jo").setBlocked("ivo", true);

        assertThat(follows.add("jo").active()).isFalse();
        assertThat(follows.lookup(List.of("jo")).get("jo").count()).hasValue(0);
    }

    @Test
    void blockHidesALiker() {
        likes.as("tom").like("picnic");
        UserClient eve = likes.as("eve");

        eve.setBlocked("tom", true);
        assertThat(eve.blocked().stream()).containsExactly("tom");
        assertThat(eve.likers("picnic").stream()).isEmpty();
        eve.setBlocked("tom", false);
        assertThat(eve.likers("picnic").stream()).hasSize(1);
    }

    @Test
    void commentGoesThroughItsLifecycle() {
        likes.setAuthor("essay", "ann", false);
        CommentClient ann = likes.as("ann").comments("essay");
        CommentClient bob = likes.as("bob").comments("essay");

        String id = bob.add("First").id();
        assertThat(bob.edit(id, "First!").editedAt()).isPresent();
        assertThat(ann.reply(id, "Thanks").parent()).hasValue(id);
        assertThat(ann.setLiked(id, true).count()).hasValue(1);
        ann.setPinned(id, true);
        ann.report(id, "");

        assertThat(ann.list(CommentClient.Order.TOP).stream()).singleElement().satisfies(comment -> {
            assertThat(comment.text()).hasValue("First!");
            assertThat(comment.author()).hasValue("bob");
            assertThat(comment.replies()).isEqualTo(1);
            assertThat(comment.pinned() && comment.liked()).isTrue();
        });
        assertThat(bob.replies(id).stream()).map(Comment::text).containsExactly(Optional.of("Thanks"));
        assertThatThrownBy(() -> likes.as("cy").comments("essay").delete(id)).satisfies(rejection("not-allowed"));
        bob.delete(id);
        assertThat(ann.get(id).status()).isEqualTo(Comment.Status.DELETED);
    }

    @Test
    void subscriptionsFollowPostsAndRelations() {
        Map<String, Long> live = new ConcurrentHashMap<>();
        Consumer<LiveCount> listener =
                count -> live.put(count.id(), count.count().orElseThrow());
        try (Likewise anonymous = Likewise.builder().seed(url).build()) {
            Subscription post = anonymous.watch("live", listener);
            anonymous.watch("follows", List.of("star"), listener);
            await().until(() -> live.equals(Map.of("live", 0L, "star", 0L)));

            likes.as("ann").like("live");
            likes.as("ann").relation("follows").add("star");
            await().until(() -> live.equals(Map.of("live", 1L, "star", 1L)));

            post.close();
            assertThat(post.done()).isCompleted();
        }
    }

    @Test
    void subscriptionEndsWithTheReasonIfItCannotWork() {
        IllegalStateException bug = new IllegalStateException("a bug in the application");
        try (Likewise forged =
                Likewise.builder().seed(url).token(() -> "forged").build()) {
            assertThat(forged.watch("p", count -> {}).done())
                    .failsWithin(Waits.TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .havingCause()
                    .satisfies(rejection("unauthorized"));
        }
        assertThat(likes.watch("saves", List.of("p"), count -> {}).done())
                .failsWithin(Waits.TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(RejectedException.class);
        assertThat(likes.watch("p", count -> {
                            throw bug;
                        })
                        .done())
                .failsWithin(Waits.TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isSameAs(bug);
    }
}
