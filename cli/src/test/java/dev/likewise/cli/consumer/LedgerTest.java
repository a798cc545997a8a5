package dev.likewise.cli.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.cli.consumer.Ledger.Cause;
import dev.likewise.cli.consumer.Ledger.Move;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.Change;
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

class LedgerTest {
    private static final Instant NOW = Instant.parse("2027-01-15T00:00:00Z");
    private static final ReplicaId US = ReplicaId.of("us", "us-1", "a");

    @TempDir
    Path dir;

    private final List<Move> moves = new ArrayList<>();

    private Ledger open(Instant now) {
        return Ledger.open(dir, (moved, batch) -> moves.addAll(moved), Clock.fixed(now, ZoneOffset.UTC));
    }

    private static Change change(String post, String user, int weight, int millis) {
        HybridTimestamp time = HybridTimestamp.ofMicros(1_000 * (NOW.toEpochMilli() + millis));
        return new Change("", 0, RegisterKey.like(post, user), weight, 0, Body.NONE, time, new Stamp(time, US), "");
    }

    /** Changes in any order, exports that disagree with them, exports that are cut off, and restarts. */
    @Test
    void aDirectoryWithOtherFilesIsRefusedBeforeRocksDbDeletesThem() throws IOException {
        Path foreign = Files.writeString(dir.resolve("000001.sst"), "not ours");

        assertThatThrownBy(() -> open(Instant.EPOCH).close()).hasMessageContaining("holds no consumer's state");
        assertThat(foreign).hasContent("not ours");
    }

    @Test
    void theDeltasAlwaysAddUpToTheWinners() {
        SplittableRandom random = new SplittableRandom(1);
        Map<RegisterKey, Change> model = new HashMap<>();
        Map<RegisterKey, Integer> sums = new HashMap<>();
        for (int life = 0; life < 20; life++) {
            try (Ledger ledger = open(NOW)) {
                boolean exports = ledger.cursor().isEmpty() || random.nextInt(4) == 0;
                if (exports) {
                    model.clear();
                    some(random).forEach(change -> model.put(change.key(), change));
                    ledger.exportBegins();
                    ledger.exported(List.copyOf(model.values()));
                    if (random.nextInt(3) == 0) {
                        assertThat(ledger.cursor()).isEmpty();
                        continue;
                    }
                    ledger.exportEnds("exported");
                }
                List<Change> changes = some(random);
                changes.forEach(change -> model.merge(change.key(), change, (a, b) -> b.winsOver(a) ? b : a));
                ledger.changes(changes, "life " + life);

                for (Move move : moves) {
                    assertThat(sums.merge(move.change().key(), move.delta(), Integer::sum))
                            .isBetween(0, 1);
                    assertThat(move.count())
                            .isEqualTo(sum(sums, move.change().key().subject().id()));
                }
                moves.clear();
                Map<RegisterKey, Integer> winners = new HashMap<>();
                model.forEach((key, change) -> winners.put(key, change.weight()));
                List.of(winners, sums).forEach(all -> all.values().removeIf(weight -> weight == 0));
                assertThat(sums).isEqualTo(winners);
                assertThat(ledger.cursor()).contains("life " + life);
            }
        }
    }

    private static List<Change> some(SplittableRandom random) {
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
        try (Ledger ledger = open(NOW)) {
            ledger.changes(List.of(change("p", "ann", 0, 1), change("p", "bob", 0, 1), change("p", "bob", 1, 2)), "c");
        }
        moves.clear();
        try (Ledger ledger = open(NOW.plus(Ledger.UNLIKES_KEPT))) {
            ledger.idle();
        }
        assertThat(moves).isEmpty();

        try (Ledger ledger = open(NOW.plus(Ledger.UNLIKES_KEPT).plusSeconds(1))) {
            ledger.idle();
            ledger.idle();
            // Older than the unlike that was dropped last.
            ledger.changes(List.of(change("p", "cy", 0, 0)), "d");
        }

        assertThat(moves)
                .extracting(move -> move.change().key().member() + " " + move.cause() + " " + move.count())
                .containsExactly("ann DROPPED 1", "cy TAP 1", "cy DROPPED 1");
    }

    @Test
    void anExportDropsMoreRowsThanOneBatchHas() {
        try (Ledger ledger = open(NOW)) {
            ledger.changes(
                    IntStream.range(0, 12_000)
                            .mapToObj(i -> change("p", "u" + i, 1, i))
                            .toList(),
                    "c");
            ledger.exportBegins();
            ledger.exported(List.of(change("p", "u7", 1, 7)));
            ledger.exportEnds("d");
        }
        assertThat(moves).filteredOn(move -> move.cause() != Cause.TAP).hasSize(11_999);
        assertThat(moves.get(moves.size() - 1).count()).isEqualTo(1);
    }

    @Test
    void aListenerThatThrowsLeavesTheLedgerAsItWas() {
        try (Ledger ledger = Ledger.open(dir, (moved, batch) -> {
            batch.put(new byte[] {1}, new byte[] {2});
            throw new IllegalStateException();
        })) {
            assertThatThrownBy(() -> ledger.changes(List.of(change("p", "ann", 1, 1)), "c"))
                    .isInstanceOf(IllegalStateException.class);

            try (Ledger.Batch batch = ledger.batch()) {
                assertThat(batch.cursor()).isEmpty();
                assertThat(batch.count("p")).isZero();
                assertThat(batch.get(new byte[] {1})).isNull();
            }
        }
    }

    @Test
    void aScanSeesTheBatchAndOnlyItsPrefix() {
        try (Ledger ledger = open(NOW)) {
            try (Ledger.Batch batch = ledger.batch()) {
                List.of(new byte[] {1, -1, 1}, new byte[] {1, -1, 2}, new byte[] {2})
                        .forEach(key -> batch.put(key, key));
                batch.commit();
            }
            try (Ledger.Batch batch = ledger.batch()) {
                batch.delete(new byte[] {1, -1, 1});
                batch.put(new byte[] {1, -1, -1}, new byte[0]);
                batch.put(new byte[] {3}, new byte[0]);

                assertThat(batch.scan(new byte[] {1, -1}, 10))
                        .extracting(Ledger.Entry::key)
                        .containsExactly(new byte[] {1, -1, 2}, new byte[] {1, -1, -1});
            }
        }
    }

    @Test
    void twoCommandsCannotShareADirectory() {
        try (Ledger first = open(NOW)) {
            assertThatThrownBy(() -> open(NOW)).isInstanceOf(Failure.class).hasMessageContaining("nothing else uses");
            assertThat(first.cursor()).isEmpty();
        }
    }
}
