package dev.likewise.simulations.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrafficTest {
    private static final int TAPS = 20_000;

    private final Map<String, Set<Integer>> likers = new HashMap<>();
    private IdFormat ids = IdFormat.SHORT;
    private int unlikes;
    private int repeats;

    @Test
    void mixedTrafficHasUnlikesAndRepeatedLikes() {
        play(Traffic.mixed(10));

        assertThat(100.0 * unlikes / TAPS).isBetween(4.5, 5.5);
        assertThat(100.0 * repeats / TAPS).isBetween(14.0, 16.0);
    }

    @Test
    void skewedTrafficSendsMostLikesToFewPosts() {
        List<Long> counts = play(Traffic.skewed(2_000));

        assertThat(100.0 * (counts.get(0) + counts.get(1)) / TAPS).isBetween(89.0, 91.0);
    }

    @Test
    void scatteredTrafficIsUniformAndRepeatsNoLike() {
        List<Long> counts = play(Traffic.scattered(100));

        assertThat(repeats).isZero();
        assertThat(counts).allMatch(count -> count > 140 && count < 260);
        assertThat(likers.values().stream().flatMap(Set::stream).distinct().count())
                .isBetween(19_700L, 19_900L);
    }

    @Test
    void eachTapOfFeedAndSessionsChangesALike() {
        play(Traffic.feedLikes(1_000));
        play(Traffic.sessions(100));

        assertThat(repeats).isZero();
    }

    @Test
    void evenLikesGiveAllPostsAndAllUsersTheSameShare() {
        ids = IdFormat.REALISTIC;
        List<Long> counts = play(Traffic.evenLikes(1_000, TAPS));

        assertThat(counts).containsOnly(TAPS / 1_000L);
        assertThat(likers.values().stream().flatMap(Set::stream).distinct()).hasSize(TAPS / Traffic.LIKES_PER_READER);

        play(Traffic.likes(1_000).after(Traffic.evenLikes(1_000, TAPS).skip(TAPS)));
        assertThat(repeats).isZero();
    }

    @Test
    void laterTrafficAddsNewUsersToTheStoredPosts() {
        play(Traffic.feedLikes(1_000));
        List<Long> counts =
                play(Traffic.likes(1_000).after(Traffic.feedLikes(1_000).skip(TAPS)));

        assertThat(repeats).isZero();
        assertThat(counts.stream().mapToLong(Long::longValue).sum()).isEqualTo(2 * TAPS);
    }

    /**
     * Applies taps to plain sets. The expected counts must match their sizes, and must not match if one like is lost.
     */
    private List<Long> play(Traffic traffic) {
        traffic.posts().forEach(post -> likers.putIfAbsent(post, new HashSet<>()));
        Traffic.Tap tap = new Traffic.Tap();
        for (int i = 0; i < TAPS; i++) {
            traffic.draw(tap);
            Set<Integer> users = likers.get(ids.postId(tap.post));
            boolean changed = tap.like ? users.add(tap.user) : users.remove(tap.user);
            unlikes += tap.like ? 0 : 1;
            repeats += changed ? 0 : 1;
        }
        List<Long> counts = traffic.posts().stream()
                .map(post -> (long) likers.get(post).size())
                .toList();
        assertThat(traffic.matches(counts)).isTrue();
        assertThat(traffic.matches(List.of(counts.get(0), counts.get(1) - 1))).isFalse();
        return counts;
    }
}
