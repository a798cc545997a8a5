package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.StoreFiles.A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idempotency records are stored together with their taps and expire by day. */
class IdempotencyRecordsTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final long NOON = 20_000 * DAY + DAY / 2;
    private static final Stamp VERSION =
            new Stamp(HybridTimestamp.ofMicros(1_800_000_000_000_000L), ReplicaId.of("eu", "eu-1", "0bb"));

    @TempDir
    private Path temp;

    private Path dir;
    private RocksNodeStore store;

    @BeforeEach
    void create() {
        dir = temp.resolve("data");
        store = StoreFiles.create(dir);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void reopen() {
        store.close();
        store = StoreFiles.open(dir);
    }

    private static IdempotencyRecord idempotencyRecord(String user, String key, TapOutcome.Effect kind) {
        Stamp version = kind == TapOutcome.Effect.NOT_LIKED ? Stamp.NEVER : VERSION;
        return new IdempotencyRecord(
                user,
                IdempotencyKey.of(key),
                -7,
                new TapOutcome(kind, kind == TapOutcome.Effect.CHANGED, version, 300));
    }

    private void keep(IdempotencyRecord idempotencyRecord, long wallMillis) {
        store.commit(List.of(), List.of(idempotencyRecord), wallMillis);
    }

    private boolean isKept(String key) {
        return store.idempotencyRecord("u", IdempotencyKey.of(key)).isPresent();
    }

    @Test
    void inMemoryCheckHasNoFalseNegatives() {
        keep(idempotencyRecord("u", "old", TapOutcome.Effect.CHANGED), NOON);
        keep(idempotencyRecord("u", "new", TapOutcome.Effect.CHANGED), NOON + DAY);
        assertThat(store.lacksIdempotencyRecord("u", IdempotencyKey.of("another")))
                .isTrue();
        for (int round = 0; round < 2; round++) {
            assertThat(store.lacksIdempotencyRecord("u", IdempotencyKey.of("old")))
                    .isFalse();
            assertThat(store.lacksIdempotencyRecord("u", IdempotencyKey.of("new")))
                    .isFalse();
            reopen();
        }
    }

    @Test
    void everyKindRoundTrips() {
        for (TapOutcome.Effect kind : TapOutcome.Effect.values()) {
            keep(idempotencyRecord("u", kind.name(), kind), NOON);
        }
        reopen();

        for (TapOutcome.Effect kind : TapOutcome.Effect.values()) {
            assertThat(store.idempotencyRecord("u", IdempotencyKey.of(kind.name())))
                    .contains(idempotencyRecord("u", kind.name(), kind));
        }
        assertThat(store.idempotencyRecord("u", IdempotencyKey.of("another"))).isEmpty();
        assertThat(store.idempotencyRecord("v", IdempotencyKey.of("CHANGED"))).isEmpty();
    }

    @Test
    void recordIsAtomicWithItsTap() {
        CommitBuilder draft = CommitBuilder.of(store, 0)
                .put(RegisterKey.like("p", "u"), CommitBuilder.liked(A, 1))
                .delta(A, 100);
        store.commit(List.of(draft.build()), List.of(idempotencyRecord("u", "k", TapOutcome.Effect.CHANGED)), NOON);
        store.sync();
        reopen();

        assertThat(isKept("k")).isTrue();
        assertThat(store.shard(0)
                        .registers(List.of(RegisterKey.like("p", "u")))
                        .get(0)
                        .register()
                        .present())
                .isTrue();
    }

    @Test
    void oldDayExpiresWhenALaterOneBegins() {
        keep(idempotencyRecord("u", "first", TapOutcome.Effect.CHANGED), NOON);
        keep(idempotencyRecord("u", "second", TapOutcome.Effect.CHANGED), NOON + DAY);
        assertThat(isKept("first")).as("up to a day old").isTrue();
        keep(idempotencyRecord("u", "third", TapOutcome.Effect.CHANGED), NOON + 2 * DAY);

        assertThat(List.of(isKept("first"), isKept("second"), isKept("third"))).containsExactly(false, true, true);
        reopen();
        assertThat(List.of(isKept("first"), isKept("second"), isKept("third"))).containsExactly(false, true, true);
        keep(idempotencyRecord("u", "later", TapOutcome.Effect.CHANGED), NOON + 9 * DAY);
        assertThat(isKept("third")).isFalse();
    }

    @Test
    void recordsAreFoundAfterTheClockIsSetBack() {
        keep(idempotencyRecord("u", "of tomorrow", TapOutcome.Effect.CHANGED), NOON + DAY);
        keep(idempotencyRecord("u", "of today", TapOutcome.Effect.CHANGED), NOON);

        assertThat(isKept("of tomorrow")).isTrue();
        reopen();
        assertThat(isKept("of tomorrow")).isTrue();
        assertThat(isKept("of today")).isTrue();
    }
}
