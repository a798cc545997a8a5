package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CellMapTest {
    private static final List<String> URL = List.of("http://a:7080");
    private static final CellMap TWO =
            CellMap.even(Map.of("b", URL, "a", URL), cell -> ClusterId.foundedBy(replica(cell)));

    private static ReplicaId replica(String cell) {
        return ReplicaId.of("eu", cell, "1");
    }

    /** Few names and positions, so that entries collide. One cell always keeps position 0. */
    private static CellMap random(Random random) {
        CellMap map = CellMap.even(
                Map.of("b", URL, "a", URL), cell -> ClusterId.foundedBy(replica(cell + random.nextInt(2))));
        for (int i = random.nextInt(4); i > 0; i--) {
            String name = String.valueOf("bcd".charAt(random.nextInt(3)));
            map = map.propose(
                    name,
                    UserRange.POSITIONS / 4 * (1 + random.nextInt(3)),
                    List.of("http://host" + random.nextInt(2)));
            map = switch (random.nextInt(4)) {
                case 0 -> map.abort(name);
                case 1 -> map.commit(name, Set.of(replica("n" + random.nextInt(2))), random.nextInt(2));
                case 2 -> map.withCluster("b", ClusterId.foundedBy(replica("r" + random.nextInt(2))));
                default -> map;
            };
        }
        return map;
    }

    @Test
    void refoundedMapIsOfAnotherInstallationThatDescendsFromTheOldOne() {
        ClusterId live = ClusterId.foundedBy(ReplicaId.parse("eu/live/a"));
        ClusterId copy = ClusterId.foundedBy(ReplicaId.parse("eu/copy/a"));
        CellMap old = CellMap.even(Map.of("a", List.of(), "b", List.of()), cell -> live);

        CellMap refounded = old.refoundedBy(copy);

        assertThat(List.of(refounded.installation(), refounded.clusterOf("a"))).containsOnly(copy);
        assertThat(refounded.descendsFrom(old)).isTrue();
        assertThat(old.descendsFrom(refounded)).isFalse();
        assertThat(old.withCluster("a", copy).descendsFrom(old)).isFalse();
        assertThat(CellMap.merge(old, refounded)).isEqualTo(refounded);
    }

    @Test
    void theOrderOfMergesDoesNotMatterAndEachUserHasOneCell() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            CellMap x = random(random);
            CellMap y = random(random);
            CellMap z = random(random);
            CellMap merged = CellMap.merge(CellMap.merge(x, y), z);

            assertThat(merged).isEqualTo(CellMap.merge(CellMap.merge(z, y), CellMap.merge(x, z)));
            assertThat(Canonical.CELL_MAP.decode(Canonical.CELL_MAP.encode(merged)))
                    .isEqualTo(merged);
            long next = 0;
            for (CellMap.Cell cell : merged.cells()) {
                assertThat(cell.range().from()).isEqualTo(next);
                next = cell.range().to();
            }
            assertThat(next).isEqualTo(UserRange.POSITIONS);
        }
    }

    @Test
    void twoCellsSplitAtTheSameTime() {
        CellMap merged = CellMap.merge(
                TWO.propose("c", TWO.rangeOf("a").middle(), URL),
                TWO.propose("d", TWO.rangeOf("b").middle(), URL));

        assertThat(merged)
                .hasToString(
                        "version 4 [a 00000000-3fffffff, c 40000000-7fffffff, b 80000000-bfffffff, d c0000000-ffffffff]");
        assertThat(merged.withoutSplitsOf(TWO.rangeOf("a")).rangeOf("a")).isEqualTo(TWO.rangeOf("a"));
    }

    @Test
    void twoCellsThatSplitIntoOneNameBothKeepTheirUsers() {
        CellMap merged = CellMap.merge(
                TWO.propose("c", TWO.rangeOf("a").middle(), URL),
                TWO.propose("c", TWO.rangeOf("b").middle(), URL));

        assertThat(merged.cells()).map(CellMap.Cell::name).containsExactly("a", "c", "b", "c-c0000000");
        assertThat(merged.nameOf("c", TWO.rangeOf("b"))).isEqualTo("c-c0000000");
        assertThat(merged.withoutSplitsOf(TWO.rangeOf("a")).cells())
                .map(CellMap.Cell::name)
                .containsExactly("a", "b", "c");
    }

    @Test
    void replacedClusterCannotTakeItsCellBack() {
        CellMap recovered = TWO.withCluster("a", ClusterId.foundedBy(replica("restored")));

        assertThat(CellMap.merge(TWO.withUrls("a", URL).withUrls("a", URL), recovered))
                .isEqualTo(recovered);
        assertThat(recovered.installation()).isEqualTo(TWO.installation());
    }

    @Test
    void memberThatNeverHadOtherUsersDoesNotEndARecovery() {
        UserRange own = TWO.rangeOf("b");
        CellState dropping = new CellState(TWO, "b", UserRange.ALL, UserRange.ALL, own);

        assertThat(CellState.merge(new CellState(TWO, "b", own, own, own), dropping))
                .isEqualTo(dropping);
    }

    @Test
    void abortByAStaleNodeDoesNotTakeBackACommittedCell() {
        CellMap proposed = TWO.propose("c", TWO.rangeOf("a").middle(), URL);
        CellMap committed = proposed.commit("c", Set.of(replica("a")), 1);
        CellMap aborted = proposed.abort("c").withoutSplitsOf(TWO.rangeOf("a"));

        assertThat(CellMap.merge(aborted, committed)).isEqualTo(committed);
        assertThat(committed.clusterOf("c")).isEqualTo(TWO.clusterOf("a"));
        assertThat(aborted.clusterOf("c")).isEqualTo(ClusterId.NONE);
    }

    @Test
    void usersSpreadEvenlyAndEverythingOfAUserOrAPostIsInItsCell() {
        UserRange second = TWO.rangeOf("b");
        List<String> users = IntStream.range(0, 10_000)
                .mapToObj(i -> "u" + i)
                .filter(user -> second.contains(RegisterKey.like("p", user)))
                .toList();

        assertThat(users.size()).isBetween(4_800, 5_200);
        assertThat(users).allMatch(user -> second.contains(RegisterKey.hideAllCounts(user)));
        for (int i = 0; i < 100; i++) {
            String id = "u" + i;
            assertThat(List.of(
                            RegisterKey.base(id),
                            RegisterKey.hideCount(id),
                            RegisterKey.pin(id, "c"),
                            new RegisterKey(Subject.comments(id), "c"),
                            new RegisterKey(Subject.replies(id, "c"), "r"),
                            new RegisterKey(Subject.likesOfComment(id, "c"), "ann"),
                            new RegisterKey(Subject.reports(id, "c"), "ann"),
                            new ReportedText("ann", "text").key(id, "c"),
                            new RegisterKey(new Subject(Relation.AUTHOR, id), "ann"),
                            new RegisterKey(new Subject(Relation.BLOCKS, id), "ann"),
                            new RegisterKey(new Subject(Relation.BAN, id), Relation.FLAG)))
                    .allMatch(key -> second.contains(key) == users.contains(id));
        }
    }

    @Test
    void aUrlWithAPathIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TWO.withUrls("a", List.of("http://a:7080/v1")))
                .withMessageContaining("without a path");
    }
}
