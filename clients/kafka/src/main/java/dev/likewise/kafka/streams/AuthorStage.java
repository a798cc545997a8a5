package dev.likewise.kafka.streams;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.kafka.Register;
import dev.likewise.kafka.Topic;
import dev.likewise.kafka.streams.Emitted.ActivityChanged;
import dev.likewise.kafka.streams.Emitted.CountChanged;
import dev.likewise.kafka.streams.Emitted.ForAuthor;
import dev.likewise.kafka.streams.Emitted.Output;
import dev.likewise.kafka.streams.Emitted.RegisterChanged;
import dev.likewise.notifications.Notification;
import dev.likewise.notifications.NotificationRules;
import dev.likewise.notifications.NotificationStore;
import dev.likewise.notifications.OptOuts;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

/**
 * Keeps each author's total, and runs the {@link NotificationRules}. It tracks blocks, bans and milestones even while
 * notifications are disabled, so that they can be enabled later.
 */
final class AuthorStage extends Stage<ForAuthor> {
    private static final String TOTALS = "author-totals";
    private static final String NOTIFICATIONS = "notifications";
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration CATCH_UP_MAX = Duration.ofMinutes(1);
    private static final int TIMERS_PER_TICK = 10_000;

    record AuthorCount(String author, long count) {}

    private final boolean notifies;
    private final NotificationRules.Policy policy;
    private final Supplier<OptOuts> optOutFile;
    private final Instant startedAt;

    private KeyValueStore<String, Long> totals;
    private RuleStore store;
    private OptOuts optOuts;
    private long timersFromMillis;

    AuthorStage(StreamsSettings settings, Supplier<OptOuts> optOutFile, Instant startedAt) {
        this.notifies = settings.notifies();
        this.policy = settings.policy();
        this.optOutFile = optOutFile;
        this.startedAt = startedAt;
    }

    static List<StoreBuilder<?>> stores() {
        return List.of(
                store(TOTALS, Long.class).withCachingEnabled(),
                Stores.keyValueStoreBuilder(
                        Stores.persistentKeyValueStore(NOTIFICATIONS), Serdes.ByteArray(), Serdes.ByteArray()));
    }

    @Override
    public void init(ProcessorContext<String, Emitted> context) {
        super.init(context);
        totals = context.getStateStore(TOTALS);
        store = new RuleStore(context.getStateStore(NOTIFICATIONS));
        optOuts = optOutFile.get();
        timersFromMillis = 0;
        // After downtime, the retraction of a held activity may still be on its way through the earlier stages.
        long caughtUpAtMillis = now() + Math.min(policy.hold().toMillis(), CATCH_UP_MAX.toMillis());
        every(TICK, () -> {
            optOuts = optOutFile.get();
            run(rules -> rules.processDue(TIMERS_PER_TICK, () -> now() >= caughtUpAtMillis));
        });
    }

    @Override
    public void process(Record<String, ForAuthor> input) {
        String author = input.key();
        if (input.value() instanceof CountChanged change) {
            countChanged(author, change);
        } else if (input.value() instanceof ActivityChanged change) {
            run(rules -> rules.apply(change.activity()));
        } else if (input.value() instanceof RegisterChanged change) {
            registerChanged(change.register());
        }
    }

    private void registerChanged(Register register) {
        boolean isPresent = register.weight() > 0;
        if (register.relation() == Relation.BAN.id()) {
            run(rules -> rules.banChanged(
                    register.subject(),
                    isPresent ? Optional.of(Objects.toString(register.value(), "")) : Optional.empty()));
        } else {
            store.set(register.key(), isPresent);
        }
    }

    private void countChanged(String author, CountChanged change) {
        long total = add(totals, author, change.after() - change.before());
        emit(author, new Output(Topic.AUTHORS, total == 0 ? null : new AuthorCount(author, total)));
        if (change.after() == 0 || policy.milestoneAt(change.before()) != policy.milestoneAt(change.after())) {
            store.setCount(change.post(), change.after());
            run(rules ->
                    rules.countChanged(change.post(), author, change.before(), change.after(), change.newestMillis()));
        }
    }

    private void run(Consumer<NotificationRules> step) {
        NotificationRules rules =
                new NotificationRules(policy, optOuts, store, timersFromMillis, now(), this::send, outcome -> {});
        if (notifies) {
            rules.start(startedAt.toEpochMilli());
        }
        step.accept(rules);
        timersFromMillis = rules.finish();
    }

    private void send(Notification notification) {
        if (notifies) {
            emit(notification.recipient(), new Output(Topic.NOTIFICATIONS, notification.fields()));
        }
    }

    /** Holds the rules' rows, the counts under {@code c}, and the settings under {@code b}. */
    private record RuleStore(KeyValueStore<byte[], byte[]> rows) implements NotificationStore {
        @Override
        public byte[] get(byte[] key) {
            return rows.get(key);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            rows.put(key, value);
        }

        @Override
        public void delete(byte[] key) {
            rows.put(key, null);
        }

        @Override
        public List<byte[]> keys(byte[] from, int limit) {
            return take(rows.range(from, new byte[] {(byte) (from[0] + 1)}), limit).stream()
                    .map(entry -> entry.key)
                    .toList();
        }

        @Override
        public long count(String post) {
            byte[] count = rows.get(Ids.utf8("c" + post));
            return count == null ? 0 : ByteBuffer.wrap(count).getLong();
        }

        void setCount(String post, long count) {
            rows.put(
                    Ids.utf8("c" + post),
                    count == 0
                            ? null
                            : ByteBuffer.allocate(Long.BYTES).putLong(count).array());
        }

        @Override
        public boolean isSet(RegisterKey setting) {
            return rows.get(key(setting)) != null;
        }

        void set(RegisterKey setting, boolean isPresent) {
            rows.put(key(setting), isPresent ? new byte[1] : null);
        }

        private static byte[] key(RegisterKey setting) {
            return Ids.utf8("b" + setting.subject().relation() + "\t"
                    + setting.subject().id() + "\t" + setting.element());
        }
    }
}
