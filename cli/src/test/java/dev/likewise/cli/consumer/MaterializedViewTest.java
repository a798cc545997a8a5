package dev.likewise.cli.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.consumer.MaterializedView.Delta;
import dev.likewise.cli.consumer.MaterializedView.DeltaCause;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MaterializedViewTest {
    private static final Instant NOW = Instant.parse("2027-01-15T00:00:00Z");
    private static final ReplicaId US = ReplicaId.of("us", "us-1", "a");

    @TempDir
    Path dir;

    private final List<Delta> moves = new ArrayList<>();

    private MaterializedView open(Instant now) {
        return MaterializedView.open(dir, (moved, batch) -> moves.addAll(moved), Clock.fixed(now, ZoneOffset.UTC));
    }

    private static FeedLine change(String post, String user, int weight, int millis) {
        HybridTimestamp time = HybridTimestamp.ofMicros(1_000 * (NOW.toEpochMilli() + millis));
        return new FeedLine(
                "",
                new RegisterChange(
                        "",
                        0,
                        RegisterKey.like(post, user),
                        weight,
                        0,
                        Content.NONE,
                        time,
                        new Stamp(time, US),
                        Context.NONE));
    }

    /** Changes in any order, exports that disagree with them, interrupted exports, and restarts. */
    @Test
    void aDirectoryWithOtherFilesIsRejectedBeforeRocksDbDeletesThem() throws IOException {
        Path foreign = Files.writeString(dir.resolve("000001.sst"), "not ours");

        assertThatThrownBy(() -> open(Instant.EPOCH).close()).hasMessageContaining("has no consumer state");
        assertThat(foreign).hasContent("not ours");
    }

    @Test
    void theDeltasAlwaysAddUpToTheWinners() {
        SplittableRandom random = new SplittableRandom(1);
        Map<RegisterKey, FeedLine> model = new HashMap<>();
        Map<RegisterKey, Integer> sums = new HashMap<>();
        for (int run = 0; run < 20; run++) {
            try (MaterializedView view = open(NOW)) {
                boolean exports = view.cursor().isEmpty() || random.nextInt(4) == 0;
                if (exports) {
                    model.clear();
                    some(random).forEach(line -> model.put(line.change().key(), line));
                    view.exportBegins();
                    view.exported(List.copyOf(model.values()));
                    if (random.nextInt(3) == 0) {
                        assertThat(view.cursor()).isEmpty();
                        continue;
                    }
                    view.exportEnds("exported");
                }
                List<FeedLine> changes = some(random);
                changes.forEach(line -> model.merge(
                        line.change().key(), line, (a, b) -> b.change().winsOver(a.change()) ? b : a));
                view.changes(changes, "run " + run);

                for (Delta move : moves) {
                    assertThat(sums.merge(move.change().key(), move.delta(), Integer::sum))
                            .isBetween(0, 1);
                    assertThat(move.count())
                            .isEqualTo(sum(sums, move.change().key().subject().id()));
                }
                moves.clear();
                Map<RegisterKey, Integer> winners = new HashMap<>();
                model.forEach((key, line) -> winners.put(key, line.change().weight()));
                List.of(winners, sums).forEach(all -> all.values().removeIf(weight -> weight == 0));
                assertThat(sums).isEqualTo(winners);
                assertThat(view.cursor()).contains("run " + run);
            }
        }
    }

    private static List<FeedLine> some(SplittableRandom random) {
        return IntStream.range(0, 30)
                .mapToObj(i -> change(
                        "p" + random.nextInt(3),
                        "ü" + random.nextInt(12),
                        random.nextInt(2),
                        random.nextInt(1_000_000)))
                .toList();
    }

    private static long sum(Map<RegisterKey, Integer> sums, String post) {
        return sums.entrySet().stream()
                .filter(sum -> sum.getKey().subject().id().equals(post))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Test
    void directoryIsOnlyForItsOwner() throws IOException {
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));

        open(NOW).close();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir)))
                .isEqualTo("rwx------");
    }

    @Test
    void anUnlikeIsDroppedWhenItIsOldAndALikeIsNot() {
        try (MaterializedView view = open(NOW)) {
            view.changes(List.of(change("p", "ann", 0, 1), change("p", "bob", 0, 1), change("p", "bob", 1, 2)), "c");
        }
        moves.clear();
        try (MaterializedView view = open(NOW.plus(MaterializedView.UNLIKE_RETENTION))) {
            view.idle();
        }
        assertThat(moves).isEmpty();

        try (MaterializedView view =
                open(NOW.plus(MaterializedView.UNLIKE_RETENTION).plusSeconds(1))) {
            view.idle();
            view.idle();
            // Older than the unlike that was dropped last.
            view.changes(List.of(change("p", "cy", 0, 0)), "d");
        }

        assertThat(moves)
                .extracting(move -> move.change().key().element() + " " + move.cause() + " " + move.count())
                .containsExactly("ann DROPPED 1", "cy TAP 1", "cy DROPPED 1");
    }

    @Test
    void anExportDropsMoreRowsThanOneBatchHas() {
        try (MaterializedView view = open(NOW)) {
            view.changes(
                    IntStream.range(0, 12_000)
                            .mapToObj(i -> change("p", "u" + i, 1, i))
                            .toList(),
                    "c");
            view.exportBegins();
            view.exported(List.of(change("p", "u7", 1, 7)));
            view.exportEnds("d");
        }
        assertThat(moves).filteredOn(move -> move.cause() != DeltaCause.TAP).hasSize(11_999);
        assertThat(moves.get(moves.size() - 1).count()).isEqualTo(1);
    }

    @Test
    void failingListenerLeavesTheViewUnchanged() {
        try (MaterializedView view = MaterializedView.open(
                dir,
                (moved, batch) -> {
                    batch.put(new byte[] {1}, new byte[] {2});
                    throw new IllegalStateException();
                },
                Clock.systemUTC())) {
            assertThatThrownBy(() -> view.changes(List.of(change("p", "ann", 1, 1)), "c"))
                    .isInstanceOf(IllegalStateException.class);

            try (MaterializedView.Batch batch = view.batch()) {
                assertThat(batch.cursor()).isEmpty();
                assertThat(batch.count("p")).isZero();
                assertThat(batch.get(new byte[] {1})).isNull();
            }
        }
    }

    @Test
    void aScanSeesTheBatchAndOnlyItsPrefix() {
        try (MaterializedView view = open(NOW)) {
            try (MaterializedView.Batch batch = view.batch()) {
                List.of(new byte[] {1, -1, 1}, new byte[] {1, -1, 2}, new byte[] {2})
                        .forEach(key -> batch.put(key, key));
                batch.commit();
            }
            try (MaterializedView.Batch batch = view.batch()) {
                batch.delete(new byte[] {1, -1, 1});
                batch.put(new byte[] {1, -1, -1}, new byte[0]);
                batch.put(new byte[] {3}, new byte[0]);

                assertThat(batch.scan(new byte[] {1, -1}, 10))
                        .extracting(MaterializedView.Entry::key)
                        .containsExactly(new byte[] {1, -1, 2}, new byte[] {1, -1, -1});
            }
        }
    }

    @Test
    void twoCommandsCannotShareADirectory() {
        try (MaterializedView first = open(NOW)) {
            assertThatThrownBy(() -> open(NOW)).isInstanceOf(Failure.class).hasMessageContaining("nothing else uses");
            assertThat(first.cursor()).isEmpty();
        }
    }
}
