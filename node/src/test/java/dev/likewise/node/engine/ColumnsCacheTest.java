package dev.likewise.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.ShardMoment.SubjectColumns;
import dev.likewise.replication.store.StoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ColumnsCacheTest {
    private static final Subject POST = Subject.post("post");
    private static final List<SubjectColumns> PAGE = List.of(new SubjectColumns(POST, likes(1)));
    private static final ColumnsCache.Pages ONE_POST = last -> last.isEmpty() ? PAGE : List.of();

    private final ColumnsCache oneBucket = new ColumnsCache(0);

    @Test
    void givesTheLastColumnsOfASubjectOrNone() {
        SplittableRandom random = new SplittableRandom(1);
        // "Aa" and "BB" have the same hash code.
        List<String> ids = List.of("p", "p1", "p2", "Aa", "BB", "é".repeat(64));
        Map<Subject, PnVector> last = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            Subject subject = new Subject(random.nextBoolean() ? 1 : 255, ids.get(random.nextInt(ids.size())));
            // Some entries are larger than a bucket.
            PnVector columns = columns(random, i % 50 == 0 ? 200 : random.nextInt(4));
            oneBucket.put(300, subject, columns);
            last.put(subject, columns);

            assertThat(oneBucket.get(300, subject)).isEqualTo(columns);
            last.forEach(
                    (other, expected) -> assertThat(oneBucket.get(300, other)).isIn(expected, null));
        }
    }

    @Test
    void aHotPostDoesNotPushItsNeighbourOut() {
        oneBucket.get(1, POST, () -> likes(1));

        IntStream.range(1, 100).forEach(i -> oneBucket.put(1, Subject.post("hot"), likes(i)));

        assertThat(oneBucket.get(1, POST)).isEqualTo(likes(1));
    }

    @Test
    void aSlowLoadIsNotKeptAfterNewerColumnsCameAndWent() {
        oneBucket.get(1, POST, () -> {
            oneBucket.put(1, POST, likes(2));
            overflow();
            return likes(1);
        });

        assertThat(oneBucket.get(1, POST)).isNull();
    }

    @Test
    void fortyBytesAPostKeepAllPosts() {
        List<Subject> posts =
                IntStream.range(0, 10_000).mapToObj(i -> Subject.post("p" + i)).toList();
        ColumnsCache cache = new ColumnsCache(40L * posts.size());

        posts.forEach(post -> cache.put(1, post, likes(1_000)));

        assertThat(posts).allMatch(post -> likes(1_000).equals(cache.get(1, post)));
    }

    @Test
    void knowsThatAPostHasNoLikesOnlyAfterTheLastPageOfTheSameGeneration() {
        Subject unliked = Subject.post("unliked");
        oneBucket.readAhead(1, ONE_POST);
        assertThat(oneBucket.get(1, POST)).isEqualTo(likes(1));
        assertThat(oneBucket.get(1, unliked)).isNull();

        oneBucket.readAhead(1, ONE_POST);
        assertThat(oneBucket.get(1, unliked)).isEqualTo(PnVector.EMPTY);
        assertThat(oneBucket.get(2, POST)).isNull();

        oneBucket.readAhead(2, ONE_POST);
        assertThat(oneBucket.get(2, POST)).isEqualTo(likes(1));
    }

    @Test
    void aDroppedPostIsNotTakenForOneWithoutLikes() {
        oneBucket.readAhead(1, ONE_POST);
        oneBucket.readAhead(1, ONE_POST);

        overflow();
        oneBucket.put(1, Subject.post("p99"), likes(2));

        assertThat(oneBucket.get(1, POST)).isNull();
        oneBucket.get(1, POST, () -> likes(1));
        assertThat(oneBucket.get(1, POST)).isEqualTo(likes(1));
    }

    @Test
    void anOldPageReplacesNoNewerColumns() {
        oneBucket.put(1, POST, likes(2));
        oneBucket.readAhead(1, last -> PAGE);
        assertThat(oneBucket.get(1, POST)).isEqualTo(likes(2));

        overflow();
        oneBucket.readAhead(1, last -> PAGE);
        assertThat(oneBucket.get(1, POST)).isNull();
    }

    @Test
    void aFullCacheStopsReadingAhead() {
        overflow();
        oneBucket.readAhead(1, last -> PAGE);
        oneBucket.readAhead(1, last -> PAGE);

        oneBucket.readAhead(1, last -> {
            throw new AssertionError("one more page was read");
        });
    }

    @Test
    void aPageThatCannotBeReadLeavesItsPostsUnknown() {
        oneBucket.readAhead(1, last -> {
            throw new StoreException("damaged", null);
        });

        assertThat(oneBucket.get(1, POST)).isNull();
    }

    private void overflow() {
        IntStream.range(0, 100).forEach(i -> oneBucket.put(1, Subject.post("p" + i), likes(1)));
    }

    private static PnVector columns(SplittableRandom random, int count) {
        PnVector columns = PnVector.EMPTY;
        for (int i = 0; i < count; i++) {
            PnCounter column = new PnCounter(random.nextLong() >>> random.nextInt(1, 64), random.nextInt(300));
            columns = columns.with(ReplicaId.parse("eu/eu-" + random.nextInt(200) + "/a"), column);
        }
        return columns;
    }

    private static PnVector likes(long count) {
        return PnVector.EMPTY.with(ReplicaId.parse("eu/eu-1/a"), new PnCounter(count, 0));
    }
}
