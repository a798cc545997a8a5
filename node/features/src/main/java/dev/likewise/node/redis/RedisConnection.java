package dev.likewise.node.redis;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.host.Services;
import dev.likewise.node.redis.Command.Verb;
import dev.likewise.node.redis.CommandParser.Limit;
import dev.likewise.node.service.RegisterReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the commands of one client in order. Consecutive writes are submitted together. Every other command runs
 * alone, once the preceding writes are durable, so a read sees all earlier writes of its connection and no later ones.
 *
 * <p>While commands are waiting for the node, the connection stops reading, and TCP applies backpressure. Doing the
 * same while they are waiting for the client to read its replies would deadlock, because many clients write a whole
 * pipeline before they read. In that case the connection keeps reading, within its budget. Runs on the event loop.
 */
final class RedisConnection extends ChannelInboundHandlerAdapter implements Requester {
    private static final Logger LOG = LoggerFactory.getLogger(RedisConnection.class);

    /** The connection is closed after this many invalid tokens, because a check can take milliseconds. */
    private static final int INVALID_TOKENS_MAX = 3;
    /** The connection is closed after this many consecutive commands without a valid token. */
    private static final int UNAUTHENTICATED_COMMANDS_MAX = 100;
    /** The number of bytes that the connection reads ahead while commands are waiting for the node. */
    private static final int READ_AHEAD_BYTES = 32 << 10;
    /** After this many commands the connection yields the event loop to other connections. */
    private static final int COMMANDS_PER_TURN = 4_096;

    /** A query with more words goes directly to a read thread, so that it cannot stall the event loop. */
    private static final int LOOP_WORDS_MAX = 256;

    private static final long LINGER_MILLIS = 250;
    private static final long CHECK_MILLIS = 1_000;
    /** If neither side has read anything for this long, the client is assumed to be blocked in a write. */
    private static final long DEADLOCK_MILLIS = 2_000;

    private static final Set<Verb> WITHOUT_TOKEN = EnumSet.of(Verb.AUTH, Verb.HELLO, Verb.QUIT, Verb.RESET);
    private static final Set<Verb> WHILE_SUBSCRIBED = EnumSet.of(Verb.PING, Verb.QUIT, Verb.RESET);
    private static final Set<Verb> NEVER_QUEUED =
            EnumSet.of(Verb.MULTI, Verb.EXEC, Verb.DISCARD, Verb.QUIT, Verb.RESET);

    private final RedisServer server;
    private final Services services;
    private final SocketChannel channel;
    private final ConnectionBudget budget;
    private final CommandQueue queue = new CommandQueue();
    private final Replies replies;
    private final Handshake handshake;
    private final RedisWrites writes;
    private final Subscriber subscriber;
    private Future<?> checks;

    /** {@code null} outside {@code MULTI}. */
    private Transaction transaction;
    /** The remainder of a transaction after {@code EXEC}, or {@code null}. It runs even if the client disconnects. */
    private Transaction executing;
    /** The final reply, if the client has violated the protocol or a limit. */
    private RedisError lastError;

    /** Whether a command is waiting for another thread. */
    private boolean awaiting;

    private long awaitingBytes;
    private boolean inExecReply;
    private boolean advanceQueued;
    private boolean inputEnded;
    private boolean outputEnded;
    private int unauthenticatedCommands;
    private int invalidTokens;
    private long unreadMillis;
    private long unauthenticatedMillis;

    RedisConnection(RedisServer server, SocketChannel channel, ConnectionBudget budget, long id) {
        this.server = server;
        this.services = server.services;
        this.channel = channel;
        this.budget = budget;
        replies = new Replies(channel);
        handshake = new Handshake(services, server.counters, this, replies, budget, id);
        writes = new RedisWrites(server, this, handshake);
        subscriber =
                new Subscriber(server.publisher, server.counters, server.pushes, this, replies, budget.subscriptions);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        checks = services.supervisor().repeatOn(executor(), "redis-timeouts", CHECK_MILLIS, this::checkDeadlines);
    }

    @Override
    public Client chargedTo() {
        return budget.socket.client();
    }

    @Override
    public EventLoop executor() {
        return channel.eventLoop();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!inputEnded) {
                TapRequest.Age age = new TapRequest.Age(0, server.http.readAfter(executor()), System.nanoTime());
                queue.add(bytes, age, commandLimit());
            }
        } finally {
            bytes.release();
        }
        if (queue.unparsedBytes() > READ_AHEAD_BYTES || !handshake.isAuthenticated()) {
            advance();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        advance();
    }

    /** Runs all commands that can run now, and sends all replies that are due. */
    void advance() {
        writes.addReadyReplies(replies);

        do {
            runQueued();
            writes.submit();
        } while (writes.addReadyReplies(replies));
        if (queue.protocolError() != null && lastError == null) {
            endInput(queue.protocolError());
        }
        // A published message must not be inserted into the reply to EXEC.
        inExecReply &= executing != null || !writes.isEmpty() || awaiting;
        if (!inExecReply && handshake.isAuthenticated()) {
            subscriber.push();
        }
        if (inputEnded && !outputEnded && isIdle()) {
            endOutput();
        }
        replies.flush();
        chargeMemory();
        budget.socket.setReading(wantsInput());
    }

    /** Schedules one call of {@link #advance} after the event loop's current task. */
    void advanceSoon() {
        if (!advanceQueued) {
            advanceQueued = true;
            executor().execute(() -> {
                advanceQueued = false;
                advance();
            });
        }
    }

    /**
     * Schedules {@link #advance} after the event loop has read its other connections. A plain task would run earlier.
     */
    void advanceLater() {
        executor().schedule(this::advanceSoon, 0, TimeUnit.NANOSECONDS);
    }

    private boolean isIdle() {
        return queue.isEmpty() && executing == null && writes.isEmpty() && !awaiting;
    }

    private Limit commandLimit() {
        return handshake.isAuthenticated() ? Limit.AUTHENTICATED : Limit.UNAUTHENTICATED;
    }

    private boolean wantsInput() {
        if (inputEnded || queue.unparsedBytes() == 0) {
            return true;
        }
        return handshake.isAuthenticated()
                && (queue.unparsedBytes() <= READ_AHEAD_BYTES
                        || (!replies.hasRoom() && queue.unparsedBytes() < budget.unusedCommandBytes()));
    }

    private long commandBytes() {
        return queue.bytesInMemory()
                + (transaction == null ? 0 : transaction.bytesInMemory())
                + (executing == null ? 0 : executing.bytesInMemory())
                + awaitingBytes
                + writes.bytesInMemory();
    }

    /** Charges the connection's memory to the budgets, and frees whatever they do not cover. */
    private void chargeMemory() {
        Optional<Rejection> rejection = budget.commands.resize(commandBytes());
        if (rejection.isPresent()) {
            RedisError error = RedisError.of(rejection.get());
            rejectQueued(error);
            if (budget.commands.resize(commandBytes()).isPresent()) {
                disconnect(error);
            } else {
                advanceSoon();
            }
        }
        // Unless delivery is blocked, queued counts are shared with other subscribers and sent within milliseconds.
        boolean blocked = !replies.hasRoom() || inExecReply || !handshake.isAuthenticated();
        long unsent = replies.bytesInMemory() + (blocked ? subscriber.bytesInMemory() : 0);
        if (budget.replies.resize(channel.isActive() ? unsent : 0).isPresent()) {
            drop();
        }
    }

    private void rejectQueued(RedisError error) {
        queue.rejectAll(error, commandLimit());
        if (transaction != null) {
            transaction.abort(error);
        }
    }

    private void runQueued() {
        for (int started = 0; !awaiting && replies.hasRoom(); started++) {
            if (started == COMMANDS_PER_TURN) {
                advanceLater();
                return;
            }
            if (!runNext()) {
                return;
            }
        }
    }

    /** Runs the next command. Returns false if there is none, or if it must wait for earlier writes. */
    private boolean runNext() {
        boolean admitted = executing != null;
        Command command = admitted ? executing.peek() : queue.peek(commandLimit());
        if (command == null) {
            return false;
        }
        boolean write = command.isWrite()
                && (admitted || (transaction == null && !isInSubscribedMode() && handshake.isAuthenticated()));
        if (write ? !writes.hasRoom() : !writes.isEmpty()) {
            return false;
        }
        Optional<Rejection> rejection = command.rejection() == null
                ? budget.commands.reserve(commandBytes() + (write ? RedisWrites.bytesFor(command) : 0))
                : Optional.empty();
        if (rejection.isPresent() && !writes.isEmpty()) {
            return false;
        }
        if (admitted) {
            executing = executing.remove() ? executing : null;
        } else if (rejection.isPresent()) {
            rejectQueued(RedisError.of(rejection.get()));
            return true;
        } else {
            queue.remove();
            server.counters.commands().increment();
        }
        if (rejection.isPresent()) {
            replies.add(RedisError.of(rejection.get()));
        } else if (write) {
            writes.add(command);
        } else {
            runAlone(command, admitted);
        }
        unauthenticatedCommands = write || admitted || handshake.isAuthenticated() ? 0 : unauthenticatedCommands + 1;
        if (unauthenticatedCommands == UNAUTHENTICATED_COMMANDS_MAX) {
            disconnect(new RedisError("NOAUTH closing the connection after " + UNAUTHENTICATED_COMMANDS_MAX
                    + " commands without a valid token"));
        }
        return true;
    }

    /** Whether commands are restricted because the client is subscribed in RESP2, where messages look like replies. */
    private boolean isInSubscribedMode() {
        return replies.version() == 2 && subscriber.subscriptions() > 0;
    }

    private void runAlone(Command command, boolean admitted) {
        if (command.rejection() != null) {
            reject(command);
            return;
        }
        try {
            Verb verb = command.verb();
            if (!admitted && !WITHOUT_TOKEN.contains(verb)) {
                handshake.requireAuthenticated(verb);
            }
            if (isInSubscribedMode() && verb.kind != Command.Kind.SUBSCRIPTION && !WHILE_SUBSCRIBED.contains(verb)) {
                throw new RedisError("ERR Can't execute '" + verb.label()
                        + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
                        + " are allowed in this context");
            }
            if (transaction == null || NEVER_QUEUED.contains(verb)) {
                run(command);
            } else {
                transaction.add(command, writes);
                replies.add(Replies.Status.QUEUED);
            }
        } catch (RedisError e) {
            replies.add(e);
            if (command.is(Verb.EXEC)) {
                transaction = null;
            } else if (transaction != null) {
                transaction.abort();
            }
        }
    }

    /**
     * Replies to a rejected command. A rejected {@code MULTI} begins an aborted transaction, because the commands that
     * follow it must not run individually.
     */
    private void reject(Command command) {
        replies.add(command.rejection());
        if (command.is(Verb.EXEC) || command.is(Verb.DISCARD)) {
            transaction = null;
        } else if (command.is(Verb.MULTI) && transaction == null) {
            transaction = new Transaction();
        }
        if (transaction != null) {
            transaction.abort(command.rejection());
        }
    }

    private void run(Command command) {
        switch (command.verb()) {
            case SADD, SREM -> writes.add(command);
            case SISMEMBER, SMISMEMBER, SCARD, SRANDMEMBER, SSCAN, SMEMBERS, SINTER, EXISTS, TYPE, GET, MGET ->
                query(command);
            case SUBSCRIBE, PSUBSCRIBE -> {
                requireClusterData();
                subscriber.run(command);
            }
            case UNSUBSCRIBE, PUNSUBSCRIBE -> subscriber.run(command);
            case HELLO -> handshake.hello(command);
            case AUTH -> handshake.auth(command);
            case CLIENT -> replies.add(handshake.client(command));
            case COMMAND -> replies.add(Handshake.commands(command));
            case INFO -> replies.add(handshake.info(command));
            case SELECT -> replies.add(Handshake.select(command));
            case PING -> replies.add(ping(command));
            case ECHO -> replies.add(command.word(1));
            case MULTI -> {
                replies.add(
                        transaction == null ? Replies.Status.OK : new RedisError("ERR MULTI calls can not be nested"));
                transaction = transaction == null ? new Transaction() : transaction;
            }
            case EXEC -> {
                Transaction ended = endTransaction(command);
                int commands = ended.execute(command);
                executing = commands == 0 ? null : ended;
                replies.beginArray(commands);
                inExecReply = true;
            }
            case DISCARD -> {
                endTransaction(command);
                replies.add(Replies.Status.OK);
            }
            case RESET -> {
                transaction = null;
                subscriber.clear();
                handshake.reset();
                replies.add(Replies.Status.RESET);
            }
            case QUIT -> {
                discardInput();
                replies.add(Replies.Status.OK);
            }
        }
    }

    private Transaction endTransaction(Command command) {
        Transaction ended = transaction;
        if (ended == null) {
            throw new RedisError("ERR " + command.verb() + " without MULTI");
        }
        transaction = null;
        return ended;
    }

    private Object ping(Command command) {
        if (command.size() > 2) {
            throw RedisError.arguments("ping");
        }
        if (isInSubscribedMode()) {
            return List.of("pong", command.size() == 2 ? command.word(1) : "");
        }
        return command.size() == 2 ? command.word(1) : Replies.Status.PONG;
    }

    /** Rejects reads while the node lacks its cluster's data, because it would report wrong counts. */
    private void requireClusterData() {
        if (services.view().isJoining() || services.view().isOutdated()) {
            throw RedisError.loading();
        }
    }

    private void query(Command command) {
        requireClusterData();
        awaitingBytes = command.bytesInMemory();
        Consumer<RegisterReader> read = reader -> resume(server.queries.reply(command, handshake, reader));
        if (command.size() > LOOP_WORDS_MAX) {
            await(() -> services.pool().run(this, () -> read.accept(server.shared.reader())));
        } else {
            await(() -> server.shared.reader().run(this, read));
        }
    }

    /** Starts work that calls {@link #resume} or {@link #reject}, now or later. Other commands wait until then. */
    void await(Runnable work) {
        awaiting = true;
        guard(work);
    }

    /** Ends {@link #await} for a write, whose reply follows those of the earlier writes. */
    void resumeAfterWrite() {
        awaiting = false;
        advanceSoon();
    }

    /** Supplies the awaited reply. May be called from any thread. */
    void resume(Object reply) {
        if (executor().inEventLoop()) {
            awaiting = false;
            awaitingBytes = 0;
            replies.add(reply);
            advanceSoon();
        } else {
            executor().execute(() -> resume(reply));
        }
    }

    @Override
    public void reject(ServiceException problem) {
        services.counters().sheds().count(problem.shed());
        // Tokens are rejected only on the event loop, so the counter needs no synchronization.
        if (problem.code() == ErrorCode.UNAUTHORIZED && ++invalidTokens == INVALID_TOKENS_MAX) {
            disconnect(new RedisError("NOAUTH closing the connection after " + INVALID_TOKENS_MAX + " wrong tokens"));
        }
        resume(RedisError.of(problem));
    }

    private void discardInput() {
        inputEnded = true;
        queue.clear();
        transaction = null;
    }

    /** Stops reading commands. The error is the last reply before the connection closes. */
    private void endInput(RedisError error) {
        server.counters.dropped().increment();
        inputEnded = true;
        lastError = error;
    }

    /** Like {@link #endInput}, but also discards the commands that have not started and the unsent counts. */
    void disconnect(RedisError error) {
        if (lastError == null && !outputEnded) {
            endInput(error);
            advanceSoon();
        }
        discardInput();
        subscriber.clear();
    }

    /**
     * Shuts down the output first. After a full close, further input would cause a TCP reset, which can lose replies.
     */
    private void endOutput() {
        outputEnded = true;
        subscriber.clear();
        if (lastError != null) {
            replies.add(lastError);
        }
        replies.flush();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (channel.isInputShutdown()) {
                channel.close();
                return;
            }
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            (tls == null ? sent : tls.closeOutbound()).addListener(done -> channel.shutdownOutput());
            executor().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        });
    }

    /** Closes immediately without an error reply, since a client that is not reading would never receive it. */
    private void drop() {
        if (lastError == null && channel.isActive()) {
            server.counters.dropped().increment();
        }
        channel.close();
    }

    private void checkDeadlines() {
        Timeouts timeouts = server.http.timeouts();
        unreadMillis = outputEnded || !channel.isWritable() ? unreadMillis + CHECK_MILLIS : 0;
        unauthenticatedMillis = handshake.isAuthenticated() ? 0 : unauthenticatedMillis + CHECK_MILLIS;
        if (unreadMillis > timeouts.writeMillis()) {
            drop();
            return;
        }
        if (unauthenticatedMillis > timeouts.requestMillis()) {
            disconnect(new RedisError(
                    "NOAUTH closing the connection after " + timeouts.requestMillis() + " ms without a valid token"));
        } else if (unreadMillis > DEADLOCK_MILLIS && !wantsInput()) {
            rejectQueued(RedisError.tooLarge("a pipeline whose replies are not read may take half of the free"
                    + " memory for requests, now " + queue.unparsedBytes() + " bytes: send it in parts"));
        }
        // Releases the memory of replies that have been sent since, and resumes reading if the budget allows it.
        advance();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            unreadMillis = 0;
            advanceSoon();
        }
    }

    /** When the client closes its output or the server drains, the commands already read still get their replies. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent
                || event == SslCloseCompletionEvent.SUCCESS
                || event == RedisServer.DRAIN) {
            inputEnded = true;
            advanceSoon();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        checks.cancel(false);
        outputEnded = true;
        discardInput();
        subscriber.clear();
        advance();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // I/O errors that a client causes are not logged, so that port scanners cannot fill the log.
        if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
            LOG.warn("A Redis connection failed", cause);
        }
        ctx.close();
    }
}
