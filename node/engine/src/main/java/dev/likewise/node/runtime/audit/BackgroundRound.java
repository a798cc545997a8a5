package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.runtime.audit.AuditRun.Position;
import dev.likewise.node.runtime.audit.AuditRun.Scope;
import dev.likewise.node.runtime.disk.DataFiles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schedule of the background audit. It spreads the slots of {@link KnownDrift} evenly over a round, and audits each
 * in ranges. Its position is kept in a file, because a round can take longer than the time between two restarts. Not
 * thread-safe.
 */
final class BackgroundRound {
    static final int RANGE_ROWS = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundRound.class);
    private static final String FILE = "audited";
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final boolean never;
    private final long pauseNanos;
    private final KnownDrift drift;
    private final int slots;
    private final DataFiles files;
    private int slot;
    private Optional<Position> after = Optional.empty();
    private Instant slotBeganAt = Instant.EPOCH;
    private long dueAt;

    /**
     * @param everyMillis the sum of the pauses in a round; 0 for no rounds
     * @param nanos the time now
     */
    BackgroundRound(long everyMillis, KnownDrift drift, DataFiles files, RandomGenerator random, long nanos) {
        this.never = everyMillis == 0;
        this.drift = drift;
        this.files = files;
        this.slots = drift.rowsSlot() + 1;
        this.pauseNanos = Math.max(1, TimeUnit.MILLISECONDS.toNanos(everyMillis) / slots);
        this.slot = random.nextInt(slots);
        try {
            files.read(FILE).ifPresent(lines -> load(lines.iterator()));
        } catch (RuntimeException damaged) {
            LOG.warn("Cannot read the file {}, so the background audit starts over", FILE);
        }
        if (never && after.isPresent()) {
            // The position contains ids, which must not outlive an erasure.
            after = Optional.empty();
            save();
        }
        this.dueAt = nanos + (after.isPresent() ? 0 : random.nextLong(pauseNanos));
    }

    private void load(Iterator<String> lines) {
        for (int each = 0; each < slots; each++) {
            String checkedAt = lines.next();
            if (!checkedAt.isEmpty()) {
                drift.checked(each, Instant.parse(checkedAt));
            }
        }
        slot = Objects.checkIndex(Integer.parseInt(lines.next()), slots);
        if (lines.hasNext()) {
            slotBeganAt = Instant.parse(lines.next());
            RegisterKey key = Canonical.REGISTER_KEY.decode(HexFormat.of().parseHex(lines.next()));
            after = Optional.of(
                    new Position(key.subject(), key.element(), new HybridTimestamp(Long.parseLong(lines.next()))));
        }
    }

    /** Writes the position and the times of the last checks. Blocks on the disk. */
    void save() {
        List<Object> lines = new ArrayList<>();
        for (int each = 0; each < slots; each++) {
            lines.add(drift.checkedAt(each).map(Instant::toString).orElse(""));
        }
        lines.add(slot);
        after.ifPresent(at -> {
            byte[] key = Canonical.REGISTER_KEY.encode(new RegisterKey(at.subject(), at.element()));
            lines.addAll(List.of(
                    slotBeganAt, HexFormat.of().formatHex(key), at.time().packed()));
        });
        try {
            files.write(FILE, lines.stream().map(Object::toString).toList());
        } catch (RuntimeException e) {
            // A failing disk has its own alerts.
            LOG.debug("Cannot save the position of the audit", e);
        }
    }

    boolean isDue(long nanos) {
        return !never && nanos - dueAt >= 0;
    }

    /** The time until the next range is due, rounded up; a day if there are no rounds. */
    long millisUntilDue(long nanos) {
        return never ? TimeUnit.DAYS.toMillis(1) : TimeUnit.NANOSECONDS.toMillis(Math.max(0, dueAt - nanos)) + 1;
    }

    /** Which slot is next. */
    int slot() {
        return slot;
    }

    /** Returns the next range. */
    Scope scope() {
        boolean index = slot == drift.rowsSlot();
        return new Scope(index ? new TreeMap<>() : new TreeMap<>(Map.of(slot, List.of())), index, after, RANGE_ROWS);
    }

    /**
     * Schedules the next range.
     *
     * @param stoppedAt empty if the audit has reached the end of its slot
     * @param readable whether it could read all rows
     */
    void audited(Instant startedAt, Optional<Position> stoppedAt, boolean readable, long nanos) {
        slotBeganAt = after.isEmpty() ? startedAt : slotBeganAt;
        after = stoppedAt;
        if (after.isEmpty()) {
            if (readable) {
                drift.checked(slot, slotBeganAt);
            }
            slot = (slot + 1) % slots;
            dueAt = nanos + pauseNanos;
        }
    }

    /** Schedules the same range again. */
    void failed(long nanos) {
        dueAt = nanos + Math.min(pauseNanos, RETRY_NANOS);
    }
}
