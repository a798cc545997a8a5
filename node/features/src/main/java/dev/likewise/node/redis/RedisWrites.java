package dev.likewise.node.redis;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteWindow;
import dev.likewise.node.api.Writes;
import dev.likewise.node.host.Services;
import dev.likewise.node.redis.Command.Verb;
import dev.likewise.node.service.Admission;
import dev.likewise.node.service.Bans;
import dev.likewise.node.service.Followers;
import dev.likewise.node.service.TapCounters;
import dev.likewise.node.service.TapCounters.TapStatus;
import dev.likewise.node.service.TapCounters.Via;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.util.LinkedList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * The {@code SADD} and {@code SREM} commands of one connection that have no reply yet. Their taps are submitted to the
 * engine together and in order. Because shards complete them in any order, each reply waits for all earlier ones. Runs
 * on the event loop.
 */
final class RedisWrites {
    /** Further commands wait while this many taps are in flight. */
    private static final int TAPS_MAX = 2_048;

    /** The approximate memory of one tap or command without a reply, including its ids. */
    private static final int TAP_BYTES = 512;

    private final Services services;
    private final Queries queries;
    private final Followers followers;
    private final Bans bans;
    private final Handshake handshake;
    private final TapCounters counters;
    private final WriteWindow<UserTap> window;
    private final RedisConnection connection;

    @SuppressWarnings("JdkObsolete") // An ArrayDeque would keep its peak capacity for the life of the connection.
    private final Queue<Write> unacknowledged = new LinkedList<>();

    private int unacknowledgedTaps;

    /** The progress of one command. */
    private static final class Write {

        private int taps;
        private int completed;
        private int changed;
        private RedisError error;
    }

    RedisWrites(RedisServer server, RedisConnection connection, Handshake handshake) {
        this.services = server.services;
        this.queries = server.queries;
        this.followers = server.shared.followers();
        this.bans = server.shared.bans();
        this.handshake = handshake;
        this.counters = server.shared.counters();
        this.connection = connection;
        // The window yields so that mailbox capacity remains for taps from HTTP. hasRoom() bounds its size.
        this.window = new WriteWindow<>(
                services.writes().delegate(),
                connection.executor(),
                Integer.MAX_VALUE,
                true,
                this::rejected,
                connection::advance);
    }

    boolean isEmpty() {
        return unacknowledged.isEmpty();
    }

    boolean hasRoom() {
        return unacknowledgedTaps < TAPS_MAX && unacknowledged.size() < TAPS_MAX;
    }

    /** Returns the approximate memory of the commands that have no reply yet. */
    long bytesInMemory() {
        return (long) TAP_BYTES * Math.max(unacknowledgedTaps, unacknowledged.size());
    }

    /** Returns an upper bound on what {@link #add} would add to {@link #bytesInMemory}. */
    static long bytesFor(Command command) {
        return (long) TAP_BYTES * Math.max(1, command.size() - 2);
    }

    /** @throws RedisError if an id is invalid, or if the write or its reply is not allowed */
    List<RegisterKey> checkedKeys(Command command) {
        List<RegisterKey> keys = command.registerKeys(queries.subject(command, 1, handshake));
        try {
            if (command.is(Verb.SADD)) {
                keys.forEach(Admission::requireAnotherUser);
            }
        } catch (ServiceException e) {
            throw new RedisError("ERR " + e.getMessage());
        }
        return keys;
    }

    /** Adds a command for the next {@link #submit}. If it is rejected, none of its taps is submitted. */
    void add(Command command) {
        Write write = new Write();
        unacknowledged.add(write);
        try {
            List<RegisterKey> keys = checkedKeys(command);
            write.taps = keys.size();
            unacknowledgedTaps += write.taps;
            if (command.is(Verb.SADD) && followers.guards(keys.get(0).subject())) {
                connection.await(() -> followers.admit(keys, connection, admitted -> {
                    write.completed = keys.size() - admitted.size();
                    addTaps(command, write, admitted);
                    connection.resumeAfterWrite();
                }));
            } else {
                addTaps(command, write, keys);
            }
        } catch (RedisError e) {
            write.error = e;
        }
    }

    private void addTaps(Command command, Write write, List<RegisterKey> keys) {
        boolean like = command.is(Verb.SADD);
        for (RegisterKey key : keys) {
            UserTap tap = new UserTap(like, write);
            TapRequest request = TapRequest.plain(key, like, command.age());
            Optional<ServiceException> ban = bans.rejection(request);
            if (ban.isPresent()) {
                tap.complete(TapStatus.REJECTED, RedisError.of(ban.get()));
            } else {
                window.add(
                        tap, PendingWrite.of(request).onCompletion(connection.executor(), tap::durable, tap::failed));
            }
        }
    }

    /** Submits the taps of the new commands to the engine. */
    void submit() {
        window.flush();
    }

    private void rejected(UserTap tap, Writes.SubmitResult reason) {
        boolean shed = reason == Writes.SubmitResult.OVERLOADED;
        if (shed) {
            services.counters().sheds().count(ShedReason.WRITES);
        }
        boolean loading =
                reason == Writes.SubmitResult.NOT_WRITABLE && services.view().isJoining();
        tap.complete(
                shed ? TapStatus.SHED : TapStatus.REJECTED,
                loading ? RedisError.loading() : RedisError.of(services.writes().errorFor(reason)));
    }

    /** Adds the replies that are ready, and returns whether there were any. */
    boolean addReadyReplies(Replies replies) {
        int before = unacknowledged.size();
        while (!unacknowledged.isEmpty() && unacknowledged.peek().completed == unacknowledged.peek().taps) {
            Write write = unacknowledged.remove();
            unacknowledgedTaps -= write.taps;
            replies.add(write.error == null ? write.changed : write.error);
        }
        return unacknowledged.size() < before;
    }

    /** The tap for one user argument of a command. */
    private final class UserTap {
        private final boolean like;
        private final Write write;

        UserTap(boolean like, Write write) {
            this.like = like;
            this.write = write;
        }

        void durable(WriteResult result, Durability durability) {
            switch (result.kind()) {
                case CHANGED -> complete(TapStatus.CHANGED, null);
                case UNCHANGED -> complete(TapStatus.UNCHANGED, null);
                case SUPERSEDED -> complete(TapStatus.SUPERSEDED, null);
                default -> throw new IllegalStateException("invariant broken: a rejected write completes as a failure");
            }
            onEngineCompletion();
        }

        void failed(ServiceException problem) {
            complete(TapStatus.REJECTED, RedisError.of(problem));
            onEngineCompletion();
        }

        private void complete(TapStatus outcome, RedisError error) {
            counters.count(Via.REDIS, like, outcome);
            write.completed++;
            write.changed += outcome == TapStatus.CHANGED ? 1 : 0;
            write.error = write.error == null ? error : write.error;
        }

        /** The engine completes all taps of one sync in one task, so their replies are sent together after the last. */
        private void onEngineCompletion() {
            if (window.completed() == 0) {
                connection.advance();
            } else {
                connection.advanceSoon();
            }
        }
    }
}
