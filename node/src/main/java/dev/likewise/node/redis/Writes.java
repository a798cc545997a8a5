package dev.likewise.node.redis;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Outcome;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Via;
import dev.likewise.node.redis.Command.Verb;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The {@code SADD} and {@code SREM} commands of one connection that have no reply yet. Their taps go to the engine
 * together and in order. Shards answer in any order, so a reply waits for all earlier ones. Runs on the event loop.
 */
final class Writes {
    /** With this many unanswered taps, further commands wait. */
    private static final int TAPS_MAX = 2_048;

    /** The approximate memory of one tap or command without a reply, including its ids. */
    private static final int TAP_BYTES = 512;

    private static final long PAUSE_MILLIS = 5;
    /** How long a tap waits for room in a mailbox. Then its command gets {@code TRYAGAIN}. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Taps taps;
    private final Services services;
    private final RedisConnection connection;

    @SuppressWarnings("JdkObsolete") // An ArrayDeque would keep its peak capacity for the life of the connection.
    private final Queue<Write> unanswered = new LinkedList<>();

    private List<MemberTap> unsubmitted = new ArrayList<>();
    private int unansweredTaps;
    private int inEngine;
    private boolean pausing;

    /** One command. */
    private static final class Write {
        /** Later than the arrival of the command, which may have waited behind a long pipeline. */
        private final long startedNanos = System.nanoTime();

        private int taps;
        private int ended;
        private int changed;
        private RedisError error;
    }

    Writes(Taps taps, Services services, RedisConnection connection) {
        this.taps = taps;
        this.services = services;
        this.connection = connection;
    }

    boolean isEmpty() {
        return unanswered.isEmpty();
    }

    boolean hasRoom() {
        return unansweredTaps < TAPS_MAX && unanswered.size() < TAPS_MAX;
    }

    /** The approximate memory of the commands that have no reply yet. */
    long bytesInMemory() {
        return (long) TAP_BYTES * Math.max(unansweredTaps, unanswered.size());
    }

    /** How much {@link #add} would add to {@link #bytesInMemory}, at most. */
    static long bytesFor(Command command) {
        return (long) TAP_BYTES * Math.max(1, command.size() - 2);
    }

    /** Adds a command for the next {@link #submit}. A command with one wrong id makes no tap at all. */
    void add(Command command) {
        Write write = new Write();
        unanswered.add(write);
        try {
            boolean like = command.verb() == Verb.SADD;
            for (RegisterKey key : command.likes()) {
                unsubmitted.add(new MemberTap(TapRequest.plain(key, like, command.age()), write));
                write.taps++;
            }
            unansweredTaps += write.taps;
        } catch (RedisError e) {
            write.error = e;
        }
    }

    /** Gives the new taps to the engine. They wait while the node is busy, so that taps by HTTP keep their room. */
    void submit() {
        if (unsubmitted.isEmpty() || pausing) {
            return;
        }
        int taken = taps.isBusy() ? 0 : taps.submit(unsubmitted);
        inEngine += taken;
        if (taken == unsubmitted.size()) {
            unsubmitted = new ArrayList<>();
            return;
        }
        int done = taken;
        while (done < unsubmitted.size() && giveUp(unsubmitted.get(done))) {
            done++;
        }
        if (done == unsubmitted.size()) {
            unsubmitted = new ArrayList<>();
        } else {
            unsubmitted.subList(0, done).clear();
            pausing = true;
            connection.executor().schedule(this::resume, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void resume() {
        pausing = false;
        connection.advance();
    }

    /** Ends a tap that the engine did not take; false if the tap should wait. */
    private boolean giveUp(MemberTap tap) {
        Optional<String> refusal = taps.refusal();
        if (refusal.isPresent()) {
            tap.end(
                    Outcome.REFUSED,
                    services.view().isJoining() ? RedisError.loading() : new RedisError("READONLY " + refusal.get()));
            return true;
        }
        if (!tap.fits(taps.range())) {
            tap.end(Outcome.REFUSED, RedisError.misdirected());
            return true;
        }
        if (System.nanoTime() - tap.write.startedNanos > PATIENCE_NANOS) {
            services.counters().sheds().count(ShedReason.TAPS);
            tap.end(Outcome.SHED, new RedisError("TRYAGAIN too many taps are waiting"));
            return true;
        }
        return false;
    }

    /** Adds the replies that are due; false if there are none. */
    boolean answer(Replies replies) {
        int before = unanswered.size();
        while (!unanswered.isEmpty() && unanswered.peek().ended == unanswered.peek().taps) {
            Write write = unanswered.remove();
            unansweredTaps -= write.taps;
            replies.add(write.error == null ? write.changed : write.error);
        }
        return unanswered.size() < before;
    }

    private final class MemberTap extends PendingTap {
        private final Write write;

        MemberTap(TapRequest request, Write write) {
            super(request);
            this.write = write;
        }

        @Override
        public Executor executor() {
            return connection.executor();
        }

        @Override
        public void complete(TapResult result, Durability durability) {
            switch (result.kind()) {
                case CHANGED -> end(Outcome.CHANGED, null);
                case UNCHANGED -> end(Outcome.UNCHANGED, null);
                case SUPERSEDED -> end(Outcome.SUPERSEDED, null);
                case CLOCK_REFUSED, FENCED ->
                    end(Outcome.REFUSED, new RedisError("READONLY this node's clock is wrong"));
            }
            leftEngine();
        }

        @Override
        public void fail(String reason) {
            end(Outcome.REFUSED, new RedisError("TRYAGAIN the command may or may not count: " + reason));
            leftEngine();
        }

        private void end(Outcome outcome, RedisError error) {
            services.counters().taps().count(Via.REDIS, request().like(), outcome);
            write.ended++;
            write.changed += outcome == Outcome.CHANGED ? 1 : 0;
            write.error = write.error == null ? error : write.error;
        }

        /** The engine answers all taps of one sync in one task. Their replies leave together, after the last tap. */
        private void leftEngine() {
            if (--inEngine == 0) {
                connection.advance();
            } else {
                connection.advanceSoon();
            }
        }
    }
}
