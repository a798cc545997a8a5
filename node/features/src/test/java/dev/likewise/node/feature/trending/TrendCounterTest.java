package dev.likewise.node.feature.trending;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.feature.trending.HotPosts.Trend;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.StepOutcome.WriteReply;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TrendCounterTest {
    private static final long START_MICROS = 1_800_000_000_000_000L;

    private final AtomicLong ticks = new AtomicLong(5_000);
    private final TrendCounter heat = new TrendCounter(ticks::get, () -> START_MICROS + 1_000 * ticks.get());

    private static WriteReply tap(String post, WriteResult.Kind kind) {
        Input.LocalWrite tap = new Input.LocalWrite(RegisterKey.like(post, "u"), true, HybridTimestamp.ZERO, 0);
        return new WriteReply(tap, new WriteResult(kind, LwwRegister.NEVER, LwwRegister.NEVER, PnVector.EMPTY));
    }

    private static List<WriteReply> taps(String post, int n) {
        return Collections.nCopies(n, tap(post, WriteResult.Kind.UNCHANGED));
    }

    private static Trend tapped(String post, double perSecond) {
        return new Trend(post, 0, 0, perSecond);
    }

    @Test
    void postsAreSortedByTapRateThenById() {
        heat.add(taps("b", 20), List.of());
        heat.add(taps("a", 20), List.of());
        heat.add(taps("c", 50), List.of());

        assertThat(heat.trends().byTaps(3)).containsExactly(tapped("c", 5), tapped("a", 2), tapped("b", 2));
        assertThat(heat.trends().byTaps(1)).containsExactly(tapped("c", 5));
        assertThat(heat.highestTapRates(2)).containsExactly(5.0, 2.0);
    }

    @Test
    void tapsCountForTenSeconds() {
        heat.add(taps("a", 10), List.of());
        ticks.addAndGet(9_000);
        heat.add(taps("a", 5), List.of());
        assertThat(heat.trends().byTaps(1)).containsExactly(tapped("a", 1.5));

        ticks.addAndGet(1_000);
        assertThat(heat.trends().byTaps(1)).containsExactly(tapped("a", 0.5));
        ticks.addAndGet(9_000);
        assertThat(heat.trends().byTaps(1)).isEmpty();
    }

    @Test
    void rejectedWritesAreNotCountedAsTaps() {
        heat.add(List.of(tap("a", WriteResult.Kind.CLOCK_REJECTED)), List.of());

        assertThat(heat.trends().byTaps(1)).isEmpty();
    }

    @Test
    void ratesAreNeverOverestimatedAndUnderestimateIsBounded() {
        SplittableRandom random = new SplittableRandom(7);
        List<WriteReply> all = new ArrayList<>();
        for (int i = 0; i < 200_000; i++) {
            all.addAll(taps("cold" + random.nextInt(100_000), 1));
            if (i % 100 == 0) {
                all.addAll(taps("hot", 1));
            }
        }
        heat.add(all, List.of());
        double missing = (double) all.size() / (TrendCounter.COUNTERS_MAX + 1) / TrendCounter.WINDOW_SECONDS;

        assertThat(heat.trends().byTaps(1)).hasSize(1).allSatisfy(first -> {
            assertThat(first.post()).isEqualTo("hot");
            assertThat(first.tapsPerSecond()).isBetween(200 - missing, 200.0);
        });
        assertThat(heat.trends().posts()).hasSizeLessThanOrEqualTo(TrendCounter.POSTS_MAX);
    }

    @Test
    void postThatBecomesHotLateIsTracked() {
        for (int post = 0; post < TrendCounter.COUNTERS_MAX; post++) {
            heat.add(taps("cold" + post, 1), List.of());
        }
        heat.add(taps("late", 500), List.of());

        assertThat(heat.trends().byTaps(1)).extracting(Trend::post).containsExactly("late");
        assertThat(heat.trends().byTaps(1).get(0).tapsPerSecond()).isBetween(49.0, 50.0);
    }

    /** Returns a like that was made the given number of seconds after the start. */
    private static LwwRegister likedAt(int second) {
        HybridTimestamp time = HybridTimestamp.ofMicros(START_MICROS + 1_000_000L * second);
        return CountingRule.tap(LwwRegister.NEVER, true, new Stamp(time, ReplicaId.of("us", "us-1", "0aa")));
    }

    private void write(RegisterKey key, LwwRegister before, LwwRegister after) {
        heat.add(List.of(), List.of(new RegisterWrite(key, StoredRegister.of(before, 1), StoredRegister.of(after, 1))));
    }

    private void likes(String post, int second, int n) {
        for (int user = 0; user < n; user++) {
            write(RegisterKey.like(post, "u" + user), LwwRegister.NEVER, likedAt(second));
        }
    }

    @Test
    void lateLikeCountsInMinuteOfItsDate() {
        ticks.set(302_000);
        likes("rising", 299, 30);
        likes("rising", 240, 10);
        likes("rising", 239, 4);
        likes("rising", 180, 1);
        likes("rising", 179, 100);
        likes("falling", 250, 2);
        likes("falling", 200, 50);
        likes("over", 200, 500);
        likes("running", 301, 7);
        likes("future", 315, 9);

        assertThat(heat.trends().byLikes())
                .containsExactly(new Trend("rising", 40, 5, 0), new Trend("falling", 2, 50, 0));
        ticks.set(362_000);
        assertThat(heat.trends().byLikes()).containsExactly(new Trend("running", 7, 0, 0));
    }

    @Test
    void onlyCurrentLikesOfPostsCountTowardTrends() {
        ticks.set(100_000);
        likes("p", 90, 3);
        likes("undone", 90, 1);
        write(RegisterKey.like("p", "u0"), likedAt(90), likedAt(90));
        write(RegisterKey.like("p", "u1"), likedAt(90), likedAt(30));
        write(RegisterKey.like("undone", "u0"), likedAt(90), LwwRegister.NEVER);
        write(RegisterKey.base("base"), LwwRegister.NEVER, likedAt(90));
        write(RegisterKey.hideCount("flag"), LwwRegister.NEVER, likedAt(90));
        write(new RegisterKey(Subject.likesOfComment("p", "c"), "u0"), LwwRegister.NEVER, likedAt(90));

        assertThat(heat.trends().byLikes()).containsExactly(new Trend("p", 2, 1, 0));
    }

    @Test
    void aPostHasOneEntryWithItsLikesAndItsTaps() {
        ticks.set(100_000);
        likes("remote", 90, 9);
        likes("both", 90, 3);
        heat.add(taps("both", 10), List.of());
        heat.add(taps("repeated", 20), List.of());
        Trend remote = new Trend("remote", 9, 0, 0);
        Trend both = new Trend("both", 3, 0, 1);

        assertThat(heat.trends().byLikes()).containsExactly(remote, both);
        assertThat(heat.trends().byTaps(9)).containsExactly(tapped("repeated", 2), both, remote);
    }

    @Test
    void trendsAreCompleteAfterTwoWholeMinutes() {
        ticks.set(124_000);
        assertThat(heat.trends().complete()).isFalse();
        ticks.set(125_000);
        assertThat(heat.trends().complete()).isTrue();
    }

    @Test
    void trendIsFoundAmongManyColdPosts() {
        ticks.set(100_000);
        for (int post = 0; post < 50_000; post++) {
            likes("cold" + post, 90, 1);
            likes("hot", 90, post % 100 == 0 ? 1 : 0);
        }

        assertThat(heat.trends().byLikes().get(0).post()).isEqualTo("hot");
        assertThat(heat.trends().byLikes().get(0).likes()).isBetween(450L, 500L);
    }
}
