package dev.likewise.node.http.limit;

import dev.likewise.node.budget.Client;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Limits the rate of new posts for each address, for the /24 or /48 around it, and for all clients together. Safe for all
 * threads; never blocks.
 */
final class NewPostLimit {
    /** A network gets the share of this many addresses, so that one IPv6 subscriber cannot exhaust the total. */
    private static final int ADDRESSES_PER_NETWORK = 4;

    private static final Client EVERYONE = Client.TRUSTED;

    /** @param group maps a client to the key of its bucket */
    private record Level(
            String name, UnaryOperator<Client> group, Buckets<Client> buckets, int burst, ShedReason reason) {}

    /** The narrowest comes first, so that a client that is refused does not use up the share of others. */
    private final List<Level> levels = new ArrayList<>();

    /** @param nanos a monotonic clock */
    NewPostLimit(NewPostSettings settings, int bucketsMax, LongSupplier nanos) {
        int rate = settings.addressPerMinute();
        int burst = settings.addressBurst();
        int total = settings.totalPerMinute();
        if (rate > 0) {
            add("this address", client -> client, rate, burst, ShedReason.RATE, bucketsMax, nanos);
            add(
                    "this network",
                    Client::network,
                    rate * ADDRESSES_PER_NETWORK,
                    burst * ADDRESSES_PER_NETWORK,
                    ShedReason.RATE,
                    bucketsMax,
                    nanos);
        }
        if (total > 0) {
            add("all clients", client -> EVERYONE, total, total, ShedReason.NEW_POSTS, 1, nanos);
        }
    }

    private void add(
            String name,
            UnaryOperator<Client> group,
            int perMinute,
            int burst,
            ShedReason reason,
            int bucketsMax,
            LongSupplier nanos) {
        Buckets<Client> buckets = new Buckets<>(name, perMinute, Duration.ofMinutes(1), burst, bucketsMax, nanos);
        levels.add(new Level(name, group, buckets, burst, reason));
    }

    /** @throws ProblemException 429 if a limit has no room for this many posts */
    void take(Client client, int posts) {
        for (Level level : levels) {
            if (posts > level.burst()) {
                throw tooMany("in one request (expected: at most " + level.burst() + ")", 1, ShedReason.RATE);
            }
            int seconds = level.buckets().tryTake(level.group().apply(client), posts);
            if (seconds > 0) {
                throw tooMany("from " + level.name() + "; try again in " + seconds + " s", seconds, level.reason());
            }
        }
    }

    private static ProblemException tooMany(String detail, int seconds, ShedReason reason) {
        return new ProblemException(ProblemType.TOO_MANY_REQUESTS, "too many new posts " + detail)
                .retryAfter(seconds)
                .shed(reason);
    }
}
