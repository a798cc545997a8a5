package dev.likewise.notifications;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterChange;
import dev.likewise.crdt.RegisterChange.Content;
import dev.likewise.crdt.RegisterChange.Context;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.notifications.NotificationRules.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs the rules on virtual time, over a store in memory. The test acts as the cluster and the receiver. */
final class RulesFixture implements NotificationStore {
    static final Duration HOLD = Duration.ofSeconds(10);
    static final NotificationRules.Policy USUAL =
            new NotificationRules.Policy(HOLD, Duration.ofMinutes(1), Duration.ofHours(24), 20, 1000, 1000);

    private static final ReplicaId REPLICA = ReplicaId.of("us", "us-1", "1");

    final List<Notification> received = new ArrayList<>();

    private final NotificationRules.Policy policy;
    private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final Map<RegisterKey, RegisterChange> registers = new HashMap<>();
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    /** What the next batch reports to the rules. */
    private final List<Consumer<NotificationRules>> pending = new ArrayList<>();

    private OptOuts off = OptOuts.NOTHING;
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private HybridTimestamp version = HybridTimestamp.ZERO;
    private long timersFromMillis;

    RulesFixture(NotificationRules.Policy policy) {
        this.policy = policy;
    }

    Instant now() {
        return now;
    }

    /** Returns a change at the current time, without writing it. */
    RegisterChange change(RegisterKey key, int weight, int kind, Content content, Context context, Instant since) {
        version = HybridTimestamp.max(version.next(), HybridTimestamp.ofMicros(now.toEpochMilli() * 1000));
        HybridTimestamp date = HybridTimestamp.ofMicros(since.toEpochMilli() * 1000);
        return new RegisterChange("", 0, key, weight, kind, content, date, new Stamp(version, REPLICA), context);
    }

    void write(RegisterChange change) {
        RegisterChange before = registers.getOrDefault(change.key(), remembered(change, 0));
        registers.put(change.key(), remembered(change, change.weight()));
        int delta = change.weight() - before.weight();
        if (change.key().subject().isLikesOfPost() && delta != 0) {
            String post = change.key().subject().id();
            long count = counts.merge(post, (long) delta, Long::sum);
            long since = change.key().isBase() ? 0 : change.since().millis();
            pending.add(rules -> rules.countChanged(post, change.context().postAuthor(), count - delta, count, since));
        }
        pending.add(rules -> Activity.between(before, change).forEach(rules::apply));
    }

    /** A host need not remember the content or the context of a register. */
    private static RegisterChange remembered(RegisterChange of, int weight) {
        return new RegisterChange(
                "", 0, of.key(), weight, of.kind(), Content.NONE, of.since(), of.version(), Context.NONE);
    }

    void write(RegisterKey key, int weight, String author, Instant since) {
        write(change(key, weight, 0, Content.NONE, Context.ofPost(author), since));
    }

    void like(String post, String user, String author) {
        write(RegisterKey.like(post, user), 1, author, now);
    }

    void unlike(String post, String user, String author) {
        write(RegisterKey.like(post, user), 0, author, now);
    }

    void set(RegisterKey setting, boolean isSet) {
        write(setting, isSet ? 1 : 0, "", now);
    }

    /** @param value {@code null} lifts the ban */
    void ban(String user, String value) {
        pending.add(rules -> rules.banChanged(user, Optional.ofNullable(value)));
    }

    void switchOff(String lines) throws IOException {
        off = OptOuts.read(new BufferedReader(new StringReader(lines)));
    }

    /** Applies the writes so far, and processes everything that is due. */
    void follow() {
        // One batch releases an activity, and the next one sends its message.
        for (int batch = 0; batch < 2; batch++) {
            NotificationRules rules = new NotificationRules(
                    policy,
                    off,
                    this,
                    timersFromMillis,
                    now.toEpochMilli(),
                    received::add,
                    outcome -> outcomes.merge(outcome, 1, Integer::sum));
            rules.start(0);
            pending.forEach(report -> report.accept(rules));
            pending.clear();
            rules.processDue(10_000, () -> true);
            timersFromMillis = rules.finish();
        }
    }

    /** Time passes while the rules run. */
    void pass(Duration time) {
        follow();
        int steps = (int) Math.min(time.toSeconds(), 60);
        for (int step = 0; step < steps; step++) {
            skip(time.dividedBy(steps));
            follow();
        }
    }

    /** Time passes while the rules do not run. */
    void skip(Duration time) {
        now = now.plus(time);
    }

    List<String> texts() {
        return received.stream().map(Notification::text).toList();
    }

    /** What a receiver shows: the highest revision of each message. */
    List<Notification> shown() {
        Map<String, Notification> shown = new LinkedHashMap<>();
        received.forEach(
                message -> shown.merge(message.messageId(), message, (a, b) -> a.revision() >= b.revision() ? a : b));
        return List.copyOf(shown.values());
    }

    int outcomes(Outcome outcome) {
        return outcomes.getOrDefault(outcome, 0);
    }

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
        rows.remove(key);
    }

    @Override
    public List<byte[]> keys(byte[] from, int limit) {
        return rows.tailMap(from).keySet().stream()
                .takeWhile(key -> key[0] == from[0])
                .limit(limit)
                .toList();
    }

    @Override
    public long count(String post) {
        return counts.getOrDefault(post, 0L);
    }

    @Override
    public boolean isSet(RegisterKey setting) {
        return registers.containsKey(setting) && registers.get(setting).present();
    }
}
