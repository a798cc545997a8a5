package dev.likewise.node.feature.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PostLikersTest {
    private static final ReplicaId REPLICA = ReplicaId.of("us", "us-1", "0aa");
    private static final int PAGE = 10;
    private static final int SLOTS = 256;
    private static final int UNLIKE = -1;

    private final TreeMap<String, LwwRegister> store = new TreeMap<>();
    private PostLikers likers = new PostLikers("p", SLOTS);
    private long micros = 1_000_000_000;

    private void tap(String user, int kind, long dateMicros) {
        LwwRegister before = store.getOrDefault(user, LwwRegister.NEVER);
        Stamp stamp = new Stamp(HybridTimestamp.ofMicros(++micros), REPLICA);
        LwwRegister after = CountingRule.tap(
                before,
                kind == UNLIKE ? 0 : 1,
                Math.max(0, kind),
                Body.NONE,
                HybridTimestamp.ofMicros(dateMicros),
                stamp);
        store.put(user, after);
        likers.apply(user, before, after);
    }

    private void like(int from, int to) {
        IntStream.range(from, to).forEach(i -> tap("u" + i, 0, micros));
    }

    /** @param meanwhile runs after the page has been read from the store */
    private void scanPage(Runnable meanwhile) {
        likers.scanPage(PAGE, after -> {
            List<PresentElement> page = store.tailMap(after, false).entrySet().stream()
                    .filter(row -> row.getValue().present())
                    .limit(PAGE)
                    .map(row -> new PresentElement(row.getKey(), row.getValue()))
                    .toList();
            meanwhile.run();
            return page;
        });
    }

    private void scan() {
        while (likers.needsScan()) {
            scanPage(() -> {});
        }
    }

    private static List<String> users(List<Liker> found, int max) {
        return found.stream().limit(max).map(Liker::user).toList();
    }

    @Test
    void agreesWithTheStoreUnderRandomTapsImportsEvictionsAndConcurrentScans() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        List<String> all =
                IntStream.range(0, 60).mapToObj(i -> "é".repeat(i + 4) + i).toList();
        Follows follows = new Follows(Follows.encode(all));
        Runnable randomTap = () -> {
            String user = all.get(random.nextInt(all.size()));
            // Each date is unique. Tombstones are purged at once, so that only dates decide the order.
            tap(user, random.nextInt(3) - 1, micros - 1_000_000L * Math.max(0, random.nextInt(200) - 100));
            store.values().removeIf(LwwRegister::isTombstone);
        };
        for (int step = 0; step < 3_000; step++) {
            if (random.nextInt(200) == 0) {
                likers = new PostLikers("p", SLOTS);
            }
            randomTap.run();
            scanPage(randomTap);

            String where = "seed " + seed + ", step " + step;
            List<Liker> followed = likers.followed(follows, all.size()).orElse(List.of());
            assertThat(Stream.of(likers.newest(PostLikers.LISTED), likers.oldest(PostLikers.LISTED), followed)
                            .flatMap(List::stream))
                    .as(where)
                    .allMatch(liker -> store.containsKey(liker.user())
                            && store.get(liker.user()).kind() == liker.kind());
            if (!likers.needsScan()) {
                Comparator<String> byDate =
                        Comparator.comparing(user -> store.get(user).since());
                assertThat(users(likers.oldest(PostLikers.LISTED), 8))
                        .as(where)
                        .isEqualTo(
                                store.keySet().stream().sorted(byDate).limit(8).toList());
                assertThat(users(likers.newest(PostLikers.LISTED), 8))
                        .as(where)
                        .isEqualTo(store.keySet().stream()
                                .sorted(byDate.reversed())
                                .limit(8)
                                .toList());
                assertThat(followed).as(where).hasSize(store.size());
            }
        }
    }

    @Test
    void unfinishedScanShowsOnlyNewLikesInsteadOfTheFirstIds() {
        like(0, 50);
        likers = new PostLikers("p", SLOTS);
        scanPage(() -> like(50, 51));

        assertThat(users(likers.newest(PostLikers.LISTED), 3)).containsExactly("u50");
        assertThat(likers.oldest(PostLikers.LISTED)).isEmpty();
    }

    @Test
    void likesOfTheSameTimeFavorNoId() {
        List<String> all = List.of("!buy-followers", "ann", "bob", "zzz");
        all.forEach(user -> tap(user, 0, 1));
        List<String> winners = new ArrayList<>();
        for (int post = 0; post < 400; post++) {
            likers = new PostLikers("p" + post, SLOTS);
            scan();
            winners.addAll(users(likers.newest(PostLikers.LISTED), 1));
        }

        assertThat(all)
                .allSatisfy(
                        user -> assertThat(Collections.frequency(winners, user)).isBetween(70, 130));
    }

    @Test
    void pageIsReadAgainIfTooManyTapsOvertakeIt() {
        tap("ann", 0, 1);
        scanPage(() -> {
            IntStream.rangeClosed(0, PostLikers.CONCURRENT_TAPS_MAX).forEach(i -> tap("u" + i, UNLIKE, 1));
            tap("ann", UNLIKE, 1);
        });
        scan();

        assertThat(likers.newest(PostLikers.LISTED)).isEmpty();
    }

    @Test
    void scanContinuesAfterAFailedRead() {
        like(0, 30);
        assertThatIllegalStateException()
                .isThrownBy(() -> scanPage(() -> {
                    throw new IllegalStateException();
                }));
        scan();

        assertThat(users(likers.oldest(PostLikers.LISTED), 3)).containsExactly("u0", "u1", "u2");
    }

    @Test
    void hugePostGivesUpItsFingerprints() {
        scan();
        like(0, SLOTS * 3 / 4);
        int bytes = likers.bytes();
        assertThat(users(likers.followed(new Follows("x\nu77"), 3).orElseThrow(), 3))
                .containsExactly("u77");

        like(SLOTS, SLOTS + 1);

        assertThat(likers.followed(new Follows("u77"), 3)).isEmpty();
        assertThat(likers.bytes()).isLessThan(bytes - SLOTS * Long.BYTES);
        assertThat(likers.needsScan()).isFalse();
    }

    @Test
    void authorThatChangesDuringItsReadIsNotCached() {
        likers.author(post -> {
            likers.invalidateAuthor();
            return Optional.of("ann");
        });

        assertThat(likers.author(post -> Optional.of("bob"))).isEqualTo("bob");
        assertThat(likers.author(post -> Optional.of("not read"))).isEqualTo("bob");
    }
}
