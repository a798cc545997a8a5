package dev.likewise.node.http.server;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * All counters of one node's HTTP side. The HTTP side only adds; {@code node.metrics} reads. Counting never locks or waits. Safe
 * for all threads.
 *
 * @param taps taps by their outcome
 * @param sheds requests that were shed
 * @param live pushed counts
 * @param refused refused tokens
 * @param tokens hits and misses of the cache of checked tokens
 * @param samples hits and misses of the cache of first likers
 * @param redis clients of the Redis protocol
 * @param visitors what happened to visitors
 * @param comments what happened to comments
 * @param filter the calls of the filter hook
 * @param newPosts the unknown posts that end users have written to
 * @param views the views of posts
 */
public record HttpCounters(
        TapCounters taps,
        ReasonCounters<ShedReason> sheds,
        LiveCounters live,
        ReasonCounters<TokenFault> refused,
        CacheCounters tokens,
        CacheCounters samples,
        RedisCounters redis,
        ReasonCounters<VisitorEvent> visitors,
        ReasonCounters<CommentEvent> comments,
        ReasonCounters<FilterOutcome> filter,
        ReasonCounters<NewPostOutcome> newPosts,
        ViewCounters views,
        GatewayCounters gateways) {
    /** All counters at 0. */
    public HttpCounters() {
        this(
                new TapCounters(),
                new ReasonCounters<>(ShedReason.class),
                new LiveCounters(),
                new ReasonCounters<>(TokenFault.class),
                new CacheCounters(),
                new CacheCounters(),
                new RedisCounters(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder()),
                new ReasonCounters<>(VisitorEvent.class),
                new ReasonCounters<>(CommentEvent.class),
                new ReasonCounters<>(FilterOutcome.class),
                new ReasonCounters<>(NewPostOutcome.class),
                new ViewCounters(new LongAdder(), new LongAdder(), new LongAdder()),
                new GatewayCounters(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder()));
    }

    /**
     * What gateways cost a node.
     *
     * @param links the gateways that are connected now
     * @param calls all calls of gateways
     * @param parts the parts of counts and flags that calls have asked for; without those that are pushed
     * @param followedPosts the posts that are followed now, summed over the gateways
     */
    public record GatewayCounters(LongAdder links, LongAdder calls, LongAdder parts, LongAdder followedPosts) {}

    /**
     * The views of posts.
     *
     * @param dropped views that found no room, or could not be written
     * @param writtenBytes of sketches
     */
    public record ViewCounters(LongAdder taken, LongAdder dropped, LongAdder writtenBytes) {}

    /**
     * Clients of the Redis protocol.
     *
     * @param connections open now
     * @param subscriptions channels and patterns now
     * @param dropped connections that were closed for a limit or a protocol error
     */
    public record RedisCounters(
            LongAdder connections, LongAdder subscriptions, LongAdder commands, LongAdder dropped) {}

    /** An enum constant that is the value of a metric's label. */
    private interface Label {
        String name();

        /** The text in the label. */
        default String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What happened to a comment on this node. */
    public enum CommentEvent implements Label {
        ADDED,
        EDITED,
        DELETED,
        /** A moderator has set a status other than deleted. */
        JUDGED,
        REPORTED,
        /** The post's settings or a block have refused it. */
        CLOSED
    }

    /** How a call of the filter hook ended. */
    public enum FilterOutcome implements Label {
        PASS,
        HOLD,
        REFUSE,
        /** No verdict came in time. */
        LATE
    }

    /** The decision about an end user's write to an unknown post. */
    public enum NewPostOutcome implements Label {
        ADMITTED,
        /** The id does not match {@code new-post-pattern}. */
        NOT_ALLOWED,
        /** A limit on new posts was exhausted. */
        RATE_LIMITED
    }

    /** Why a request was shed. The same request would be accepted when there is less load. */
    public enum ShedReason implements Label {
        /** Too many taps wait for a writer. */
        TAPS,
        /** Too many batches run. */
        BATCHES,
        /** All end users together have created too many posts. */
        NEW_POSTS,
        /** A budget is exhausted. */
        BUDGET,
        /** This user or address has exceeded its rate limit or its share of a budget. */
        RATE
    }

    /** What happened to a visitor. */
    public enum VisitorEvent implements Label {
        /** A browser got a new identity. */
        NEW,
        /** A visitor got a later token. */
        RENEWED,
        /** A browser was asked for a proof of work. */
        CHALLENGED,
        /** The likes of a visitor went to an account. */
        ADOPTED,
        /** An account asked for the likes of a visitor that another account has adopted. */
        TAKEN
    }

    /** Why a token was refused. */
    public enum TokenFault implements Label {
        /** It cannot be read, or lacks a required claim. */
        MALFORMED,
        /** This node does not know the key that signed it. */
        KEY,
        /** The signature is wrong. */
        SIGNATURE,
        /** It has expired. */
        EXPIRED,
        /** It is not valid yet. */
        EARLY,
        /** The issuer is not {@code jwt-issuer}. */
        ISSUER,
        /** The audience is not {@code jwt-audience}. */
        AUDIENCE,
        /** It says that it is a visitor's, but no key in {@code visitor-key-file} has signed it. */
        VISITOR_KEY,
        /** It was sent to the admin port and is not the admin token. */
        ADMIN
    }

    /**
     * Counts refusals by reason.
     *
     * @param <R> the reasons
     */
    public static final class ReasonCounters<R extends Enum<R>> {
        private final Map<R, LongAdder> counts;

        private ReasonCounters(Class<R> reasons) {
            counts = new EnumMap<>(reasons);
            Stream.of(reasons.getEnumConstants()).forEach(reason -> counts.put(reason, new LongAdder()));
        }

        /** Counts one refusal; {@code null} counts nothing. */
        public void count(R reason) {
            if (reason != null) {
                counts.get(reason).increment();
            }
        }

        public long get(R reason) {
            return counts.get(reason).sum();
        }
    }

    /** Hits and misses of a cache. */
    public static final class CacheCounters {
        private final LongAdder hits = new LongAdder();
        private final LongAdder misses = new LongAdder();

        private CacheCounters() {}

        public void count(boolean hit) {
            (hit ? hits : misses).increment();
        }

        public long hits() {
            return hits.sum();
        }

        public long misses() {
            return misses.sum();
        }
    }

    /** Clients that watch counts, and what they were sent. */
    public static final class LiveCounters {
        private final LongAdder sockets = new LongAdder();
        private final LongAdder streams = new LongAdder();
        private final LongAdder pushes = new LongAdder();
        private final LongAdder conflations = new LongAdder();

        private LiveCounters() {}

        /** @param change 1 for an opened WebSocket, -1 for one that has ended */
        public void socket(int change) {
            sockets.add(change);
        }

        /** @param change 1 for an opened event stream, -1 for one that has ended */
        public void stream(int change) {
            streams.add(change);
        }

        /** Counts one count that was sent to a client. */
        public void pushed() {
            pushes.increment();
        }

        /** Counts a change that a newer one replaced before it was sent. */
        public void conflated() {
            conflations.increment();
        }

        /** Open WebSockets. */
        public long sockets() {
            return sockets.sum();
        }

        /** Open event streams. */
        public long streams() {
            return streams.sum();
        }

        public long pushes() {
            return pushes.sum();
        }

        public long conflations() {
            return conflations.sum();
        }
    }

    /** Taps by how they came and their outcome. */
    public static final class TapCounters {
        /** How a tap came. */
        public enum Via implements Label {
            /** As its own request. */
            HTTP,
            /** As a message of a WebSocket. */
            SOCKET,
            /** As a line of a batch. */
            BATCH,
            /** As a member in a command of the Redis protocol. */
            REDIS
        }

        /** The outcome of a tap. */
        public enum Outcome implements Label {
            /** It changed the like. */
            CHANGED,
            /** The like was already as wished. */
            UNCHANGED,
            /** The answer was kept from an earlier tap with the same idempotency key. */
            REPLAYED,
            /** It came late, after a newer tap. */
            SUPERSEDED,
            /** It was refused, or its durability is unknown. */
            REFUSED,
            /** It was refused because of load or a rate limit. */
            SHED
        }

        private static final int OUTCOMES = Outcome.values().length;

        private final LongAdder[] counts = Stream.generate(LongAdder::new)
                .limit(2L * OUTCOMES * Via.values().length)
                .toArray(LongAdder[]::new);

        private TapCounters() {}

        @SuppressWarnings("EnumOrdinal") // an index in memory only
        private LongAdder at(Via via, boolean like, Outcome outcome) {
            return counts[(via.ordinal() * OUTCOMES + outcome.ordinal()) * 2 + (like ? 1 : 0)];
        }

        /** @param like {@code false} for an unlike */
        public void count(Via via, boolean like, Outcome outcome) {
            at(via, like, outcome).increment();
        }

        /** @param like {@code false} for unlikes */
        public long get(Via via, boolean like, Outcome outcome) {
            return at(via, like, outcome).sum();
        }
    }
}
