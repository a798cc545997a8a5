package dev.likewise.notifications;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.likewise.notifications.Notification.MessageType;
import dev.likewise.notifications.Row.Message;
import dev.likewise.notifications.Row.Milestone;
import dev.likewise.notifications.Row.NotifierState;
import dev.likewise.notifications.Row.Recipient;
import dev.likewise.notifications.Row.Tracked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The rows that one batch works with. The rules modify them in memory and {@link #store} writes each once, so a
 * thousand likes of one post cost one write of its message. Each row with a due time has a timer, which is a key that
 * sorts by that time.
 */
final class Rows {
    // The first byte of a key. IDs have no control characters, so a zero byte separates them.
    private static final char TRACKED = 'l';
    private static final char MESSAGE = 'm';
    private static final char RECIPIENT = 'r';
    private static final char MILESTONE = 's';
    private static final char BAN = 'x';
    private static final char OWN = 'o';
    private static final byte TIMER = 't';

    private static final int TIMERS_PER_SCAN = 256;
    private static final JsonMapper JSON = new JsonMapper();

    /** A row and its stored form in the batch. */
    private static final class Slot {
        /** Null if there is no such row now. */
        Row row;
        /** Null if the batch has no such row. */
        byte[] stored;

        long timerMillis = Row.NEVER;
    }

    private final NotificationStore store;
    private final Map<String, Slot> slots = new HashMap<>();
    private final IdentityHashMap<Row, Slot> slotOfRow = new IdentityHashMap<>();
    private long timersFromMillis;

    /**
     * @param timersFromMillis a lower bound for all timers; scanning from 0 would have to skip all deleted ones
     */
    Rows(NotificationStore store, long timersFromMillis) {
        this.store = store;
        this.timersFromMillis = timersFromMillis;
    }

    // These methods create the row if it does not exist.

    NotifierState notifierState() {
        return (NotifierState) row(String.valueOf(OWN));
    }

    /**
     * Returns the row of an activity and its recipient. The rows of a register are numbered instead of keyed by
     * recipient, because a retraction need not name one.
     */
    Tracked tracked(Activity activity) {
        List<Tracked> known = findTracked(activity);
        for (Tracked row : known) {
            if (row.activity.recipient().equals(activity.recipient())) {
                return row;
            }
        }
        if (known.size() == activity.recipientsMax()) {
            // The post has a new author, who takes the place of a former recipient.
            delete(known.stream()
                    .filter(row -> row.state == Tracked.State.INACTIVE)
                    .findFirst()
                    .orElse(known.get(0)));
        }
        int number = 0;
        while (slot(key(activity, number)).row != null) {
            number++;
        }
        return (Tracked) row(key(activity, number));
    }

    Message message(String recipient, MessageType type, String target) {
        Message message = (Message) row(key(recipient, type, target));
        message.recipient = recipient;
        message.type = type;
        message.target = target;
        return message;
    }

    Recipient recipient(String author) {
        return (Recipient) row(RECIPIENT + author);
    }

    Milestone milestone(String post) {
        Milestone milestone = (Milestone) row(MILESTONE + post);
        milestone.post = post;
        return milestone;
    }

    Row.Ban ban(String user) {
        return (Row.Ban) row(BAN + user);
    }

    boolean isBanned(String user, long nowMillis) {
        Row ban = slot(BAN + user).row;
        return ban != null && (ban.dueMillis == Row.NEVER || nowMillis < ban.dueMillis);
    }

    /** Returns the due time for the value of a ban in the change feed. A malformed one lasts until it is lifted. */
    static long endOfBan(String value) {
        try {
            String until = JSON.readTree(value).path("until").asText();
            return until.isEmpty()
                    ? Row.NEVER
                    : Math.max(1, Instant.parse(until).toEpochMilli());
        } catch (IOException | DateTimeException malformed) {
            return Row.NEVER;
        }
    }

    /** Returns the rows of an activity's register, for all recipients. */
    List<Tracked> findTracked(Activity activity) {
        List<Tracked> found = new ArrayList<>();
        for (int number = 0; number < activity.recipientsMax(); number++) {
            if (slot(key(activity, number)).row instanceof Tracked row) {
                found.add(row);
            }
        }
        return found;
    }

    /** Null if no such message is open. */
    Message findMessage(String recipient, MessageType type, String target) {
        return (Message) slot(key(recipient, type, target)).row;
    }

    private static String key(Activity activity, int number) {
        return TRACKED + activity.register() + '\0' + number;
    }

    private static String key(String recipient, MessageType type, String target) {
        return MESSAGE + recipient + '\0' + type + '\0' + target;
    }

    void delete(Row row) {
        slotOfRow.remove(row).row = null;
    }

    /**
     * Passes the rows that are due to the rules, earliest first. A row that becomes due during the call waits for the
     * next batch.
     *
     * @param limit the maximum number of timers to examine
     * @param mayContinue is checked before each row
     */
    void processDue(long nowMillis, int limit, BooleanSupplier mayContinue, Consumer<Row> rules) {
        byte[] from = timer(timersFromMillis, "");
        for (int taken = 0; taken < limit; taken += TIMERS_PER_SCAN) {
            List<byte[]> timers = store.keys(from, TIMERS_PER_SCAN);
            for (byte[] timer : timers) {
                from = timer;
                long dueMillis = ByteBuffer.wrap(from).getLong(1);
                timersFromMillis = dueMillis;
                if (dueMillis > nowMillis || !mayContinue.getAsBoolean()) {
                    return;
                }
                Slot slot = slot(new String(from, 1 + Long.BYTES, from.length - 1 - Long.BYTES, UTF_8));
                store.delete(from);
                slot.timerMillis = Row.NEVER;
                if (slot.row != null && slot.row.dueMillis == dueMillis) {
                    rules.accept(slot.row);
                }
            }
            if (timers.size() < TIMERS_PER_SCAN) {
                timersFromMillis = nowMillis;
                return;
            }
        }
    }

    /**
     * Writes what has changed into the batch.
     *
     * @return the {@code timersFromMillis} of the next batch
     */
    long store() {
        slots.forEach((key, slot) -> {
            byte[] value = slot.row == null ? null : bytes(slot.row);
            if (value == null && slot.stored != null) {
                store.delete(key.getBytes(UTF_8));
            } else if (!Arrays.equals(value, slot.stored)) {
                store.put(key.getBytes(UTF_8), value);
            }
            long dueMillis = slot.row == null ? Row.NEVER : slot.row.dueMillis;
            if (dueMillis != slot.timerMillis && slot.timerMillis != Row.NEVER) {
                store.delete(timer(slot.timerMillis, key));
            }
            if (dueMillis != slot.timerMillis && dueMillis != Row.NEVER) {
                store.put(timer(dueMillis, key), new byte[0]);
                timersFromMillis = Math.min(timersFromMillis, dueMillis);
            }
        });
        return timersFromMillis;
    }

    private Row row(String key) {
        Slot slot = slot(key);
        if (slot.row == null) {
            slot.row = empty(key);
            slotOfRow.put(slot.row, slot);
        }
        return slot.row;
    }

    private Slot slot(String key) {
        return slots.computeIfAbsent(key, this::load);
    }

    private Slot load(String key) {
        Slot slot = new Slot();
        slot.stored = store.get(key.getBytes(UTF_8));
        if (slot.stored != null) {
            try {
                slot.row = JSON.readerForUpdating(empty(key)).readValue(slot.stored);
            } catch (IOException e) {
                throw new IllegalStateException(
                        "a row of the notification state cannot be read (" + e.getMessage()
                                + "): use the version that wrote it",
                        e);
            }
            slot.timerMillis = slot.row.dueMillis;
            slotOfRow.put(slot.row, slot);
        }
        return slot;
    }

    private static Row empty(String key) {
        return switch (key.charAt(0)) {
            case TRACKED -> new Tracked();
            case MESSAGE -> new Message();
            case RECIPIENT -> new Recipient();
            case MILESTONE -> new Milestone();
            case BAN -> new Row.Ban();
            case OWN -> new NotifierState();
            default -> throw new IllegalStateException("no row begins with " + key.charAt(0));
        };
    }

    private static byte[] bytes(Row row) {
        try {
            return JSON.writeValueAsBytes(row);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] timer(long dueMillis, String key) {
        byte[] row = key.getBytes(UTF_8);
        return ByteBuffer.allocate(1 + Long.BYTES + row.length)
                .put(TIMER)
                .putLong(dueMillis)
                .put(row)
                .array();
    }
}
