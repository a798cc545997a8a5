package dev.likewise.node.redis;

import dev.likewise.node.api.TapRequest;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Limits.Timeouts;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.redis.Command.Verb;
import dev.likewise.node.security.SafeLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of one client in order. Writes that follow each other run together. Every other command runs
 * alone, after the writes before it are durable. So a read sees all earlier writes of its connection, and no later one.
 *
 * <p>While many commands wait, the connection reads no more, and TCP slows the client down. Runs on the event loop.
 */
final class RedisConnection extends ChannelInboundHandlerAdapter implements Awaiting {
    private static final Logger LOG = LoggerFactory.getLogger(RedisConnection.class);

    /** After this many bytes without a valid token the connection reads no more. */
    private static final int UNAUTHENTICATED_BYTES_MAX = 32 << 10;
    /** The connection ends with this many wrong tokens, because a check can take milliseconds. */
    private static final int WRONG_TOKENS_MAX = 3;
    /** After this many bytes the connection reads no more, until all waiting commands have started. */
    private static final int WAITING_BYTES_MAX = 32 << 10;
    /** The connection ends with this many commands in a row without a valid token. */
    private static final int UNAUTHENTICATED_COMMANDS_MAX = 100;

    /** Bytes are parsed in such pieces, and only when needed: as commands they can take 50 times the memory. */
    private static final int PIECE_BYTES = 512;

    /** What a waiting read takes beside its bytes. */
    private static final int READ_OVERHEAD_BYTES = 128;

    /** Commands up to this size need no room in the node's limit, so large ones cannot keep them out. */
    private static final int FREE_BYTES = 64 << 10;

    /** A query with more words goes to a read thread at once, so that it cannot hold up the event loop. */
    private static final int LOOP_WORDS_MAX = 256;

    private static final long LINGER_MILLIS = 250;
    private static final long CHECK_MILLIS = 1_000;

    private static final Set<Verb> WITHOUT_TOKEN = EnumSet.of(Verb.AUTH, Verb.HELLO, Verb.QUIT, Verb.RESET);
    private static final Set<Verb> WHILE_SUBSCRIBED = EnumSet.of(Verb.PING, Verb.QUIT, Verb.RESET);
    private static final Set<Verb> NEVER_QUEUED =
            EnumSet.of(Verb.MULTI, Verb.EXEC, Verb.DISCARD, Verb.QUIT, Verb.RESET);

    /** The bytes of one read. They are on the heap, and need no release. */
    private record Read(ByteBuf bytes, TapRequest.Age age) {}

    private final RedisServer server;
    private final Services services;
    private final SocketChannel channel;
    private final Replies replies;
    private final Handshake handshake;
    private final Writes writes;
    private final Subscriber subscriber;
    private final Future<?> checks;

    private final Queue<Read> unparsed = new ArrayDeque<>();
    private final Queue<Command> waiting = new ArrayDeque<>();
    /** The rest of a transaction after {@code EXEC}. It runs even if the client leaves, or its token expires. */
    private final Queue<Command> executing = new ArrayDeque<>();
    /** {@code null} outside {@code MULTI}. */
    private Transaction transaction;
    /** The reply after all others, if the client has broken the protocol or a limit. */
    private RedisError lastError;

    /** A command waits for another thread. */
    private boolean awaiting;

    private CommandParser parser = new CommandParser();
    private long executingBytes;
    private long heldBytes;
    private boolean inExecReply;
    private boolean advanceQueued;
    private boolean inputEnded;
    private boolean outputEnded;
    private int waitingBytes;
    private int unauthenticatedBytes;
    private int unauthenticatedCommands;
    private int wrongTokens;
    private long idleMillis;
    private long unreadMillis;
    private long unauthenticatedMillis;

    RedisConnection(RedisServer server, SocketChannel channel, long id) {
        this.server = server;
        this.services = server.services;
        this.channel = channel;
        replies = new Replies(channel);
        handshake = new Handshake(services, this, replies, id);
        writes = new Writes(server.taps, services, this);
        subscriber = new Subscriber(server.publisher, services.counters(), this, replies);
        checks = services.supervisor().repeatOn(executor(), "redis-timeouts", CHECK_MILLIS, this::checkDeadlines);
    }

    @Override
    public Client chargedTo() {
        return Client.TRUSTED;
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
                waitingBytes += bytes.readableBytes() + READ_OVERHEAD_BYTES;
                unauthenticatedBytes = handshake.isAuthenticated() ? 0 : unauthenticatedBytes + bytes.readableBytes();
                TapRequest.Age age = new TapRequest.Age(0, server.http.readAfter(executor()), System.nanoTime());
                unparsed.add(new Read(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes)), age));
                regulateReading();
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        advance();
    }

    /** Runs all commands that can run now, and sends all replies that are due. */
    void advance() {
        writes.answer(replies);

        do {
            runWaiting();
            writes.submit();
        } while (writes.answer(replies));
        limitMemory();
        // A message must not land inside the reply to EXEC.
        inExecReply &= !executing.isEmpty() || !writes.isEmpty() || awaiting;
        if (!inExecReply && handshake.isAuthenticated()) {
            subscriber.push();
        }
        if (inputEnded && !outputEnded && isIdle()) {
            endOutput();
        }
        replies.flush();
        regulateReading();
    }

    /** Calls {@link #advance} once, after the running task of the event loop. */
    void advanceSoon() {
        if (!advanceQueued) {
            advanceQueued = true;
            executor().execute(() -> {
                advanceQueued = false;
                advance();
            });
        }
    }

    private boolean isIdle() {
        return unparsed.isEmpty() && waiting.isEmpty() && executing.isEmpty() && writes.isEmpty() && !awaiting;
    }

    private void regulateReading() {
        if (unparsed.isEmpty() && waiting.isEmpty()) {
            waitingBytes = 0;
        }
        boolean full = waitingBytes > WAITING_BYTES_MAX
                || (unauthenticatedBytes > UNAUTHENTICATED_BYTES_MAX && !handshake.isAuthenticated());
        // With epoll, resuming a socket whose input has ended would throw.
        if (channel.config().isAutoRead() == full && !channel.isInputShutdown()) {
            channel.config().setAutoRead(!full);
        }
    }

    /** The waiting commands; at least one, if the bytes of one have arrived. */
    private Queue<Command> parsed() {
        try {
            while (waiting.isEmpty() && !unparsed.isEmpty()) {
                Read read = unparsed.element();
                ByteBuf piece = read.bytes()
                        .readSlice(Math.min(PIECE_BYTES, read.bytes().readableBytes()));
                parser.parse(piece, words -> waiting.add(new Command(words, read.age())));
                if (!read.bytes().isReadable()) {
                    unparsed.remove();
                }
            }
        } catch (RedisError e) {
            services.counters().redis().dropped().increment();
            lastError = e;
            inputEnded = true;
            unparsed.clear();
        }
        return waiting;
    }

    /** Ends this connection if its commands grow while those of all connections exceed the node's limit. */
    private void limitMemory() {
        long bytes = parser.bytesInMemory()
                + (waiting.isEmpty() ? 0 : waiting.element().bytesInMemory())
                + (executing.isEmpty() ? 0 : executingBytes)
                + (transaction == null ? 0 : transaction.bytesInMemory());
        long growth = Math.max(0, bytes - FREE_BYTES) - heldBytes;
        heldBytes += growth;
        if (growth != 0
                && server.heldBytes.addAndGet(growth) > server.http.limits().bodiesBytesMax()
                && growth > 0) {
            services.counters().redis().dropped().increment();
            discardInput();
            lastError = new RedisError("TRYAGAIN too many large commands and transactions are on their way");
            limitMemory();
        }
    }

    private void runWaiting() {
        while (!awaiting && replies.hasRoom()) {
            boolean admitted = !executing.isEmpty();
            Queue<Command> from = admitted ? executing : parsed();
            Command command = from.peek();
            if (command == null) {
                return;
            }
            boolean write = command.isWrite()
                    && (admitted || (transaction == null && !onlyListens() && handshake.isAuthenticated()));
            if (write ? !writes.hasRoom() : !writes.isEmpty()) {
                return;
            }
            from.remove();
            idleMillis = 0;
            if (!admitted) {
                services.counters().redis().commands().increment();
            }
            if (write) {
                writes.add(command);
            } else {
                runAlone(command, admitted);
            }
            unauthenticatedCommands =
                    write || admitted || handshake.isAuthenticated() ? 0 : unauthenticatedCommands + 1;
            if (unauthenticatedCommands == UNAUTHENTICATED_COMMANDS_MAX) {
                services.counters().redis().dropped().increment();
                discardInput();
            }
        }
    }

    /** Version 2 of the protocol cannot tell messages from replies, so a subscriber may send few commands. */
    private boolean onlyListens() {
        return replies.version() == 2 && subscriber.subscriptions() > 0;
    }

    private void runAlone(Command command, boolean admitted) {
        try {
            Verb verb = command.verb();
            if (!admitted && !WITHOUT_TOKEN.contains(verb)) {
                handshake.requireAuthenticated();
            }
            if (onlyListens() && verb.kind != Command.Kind.SUBSCRIPTION && !WHILE_SUBSCRIBED.contains(verb)) {
                throw new RedisError("ERR Can't execute '" + verb.label()
                        + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
                        + " are allowed in this context");
            }
            if (transaction == null || NEVER_QUEUED.contains(verb)) {
                run(command);
            } else {
                transaction.add(command);
                replies.add(Replies.Status.QUEUED);
            }
        } catch (RedisError e) {
            replies.add(e);
            if (command.option(0).equals("exec")) {
                transaction = null;
            } else if (transaction != null) {
                transaction.spoil();
            }
        }
    }

    private void run(Command command) {
        switch (command.verb()) {
            case SADD, SREM -> writes.add(command);
            case SISMEMBER, SMISMEMBER, SCARD, SRANDMEMBER, SSCAN, GET, MGET -> query(command);
            case SUBSCRIBE, PSUBSCRIBE -> {
                requireJoined();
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
                executing.addAll(ended.commands(command));
                executingBytes = ended.bytesInMemory();
                replies.beginArray(executing.size());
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
        if (onlyListens()) {
            return List.of("pong", command.size() == 2 ? command.word(1) : "");
        }
        return command.size() == 2 ? command.word(1) : Replies.Status.PONG;
    }

    /** A node that joins would show counts that begin at 0. */
    private void requireJoined() {
        if (services.view().isJoining()) {
            throw RedisError.loading();
        }
    }

    private void query(Command command) {
        requireJoined();
        Caller caller = handshake.caller();
        Consumer<LikeReader> read = reader -> resume(server.queries.reply(command, caller, reader));
        if (command.size() > LOOP_WORDS_MAX) {
            await(() -> services.pool().run(this, () -> read.accept(services.reader())));
        } else {
            await(() -> services.reader().run(this, read));
        }
    }

    /** Starts work that ends with {@link #resume} or {@link #refuse}, at once or later. Other commands wait. */
    void await(Runnable work) {
        awaiting = true;
        guard(work);
    }

    /** Gives the awaited reply. Any thread. */
    void resume(Object reply) {
        if (executor().inEventLoop()) {
            awaiting = false;
            replies.add(reply);
            advanceSoon();
        } else {
            executor().execute(() -> resume(reply));
        }
    }

    @Override
    public void refuse(ProblemException problem) {
        services.counters().sheds().count(problem.shed());
        // Tokens are refused on the event loop only.
        if (problem.type() == ProblemType.UNAUTHORIZED && ++wrongTokens == WRONG_TOKENS_MAX) {
            services.counters().redis().dropped().increment();
            discardInput();
        }
        resume(RedisError.of(problem));
    }

    private void discardInput() {
        inputEnded = true;
        lastError = null;
        unparsed.clear();
        waiting.clear();
        parser = new CommandParser();
        transaction = null;
    }

    /** Closes the output first. A full close would answer further bytes with a reset, which can destroy replies. */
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

    /** Closes at once, because the client is beyond a limit. */
    void drop() {
        services.counters().redis().dropped().increment();
        channel.close();
    }

    private void checkDeadlines() {
        Timeouts timeouts = server.http.timeouts();
        idleMillis = isIdle() && subscriber.subscriptions() == 0 ? idleMillis + CHECK_MILLIS : 0;
        unreadMillis = outputEnded || !channel.isWritable() ? unreadMillis + CHECK_MILLIS : 0;
        unauthenticatedMillis = handshake.isAuthenticated() ? 0 : unauthenticatedMillis + CHECK_MILLIS;
        if (unreadMillis > timeouts.writeMillis() || unauthenticatedMillis > timeouts.requestMillis()) {
            drop();
        } else if (idleMillis > timeouts.idleMillis()) {
            channel.close();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            unreadMillis = 0;
            advanceSoon();
        }
    }

    /** If the client sends no more, or the server drains, the commands that were read still get their replies. */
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
        // A client's faults are not logged, so that scanners cannot fill the log.
        if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
            SafeLog.warn(LOG, "A Redis connection failed", cause);
        }
        ctx.close();
    }

    /**
     * {@code MULTI} to {@code EXEC}. Nothing runs before {@code EXEC}, and nothing runs if one command was refused. Then
     * the commands run like a pipeline: other clients are not kept out. Runs on the event loop.
     */
    private static final class Transaction {
        /** Memory for the queued commands. A larger transaction is discarded. */
        private static final int BYTES_MAX = 8 << 20;

        private final List<Command> queued = new ArrayList<>();
        private long bytes;
        private boolean spoiled;

        /** @throws RedisError if the command cannot run; call {@link #spoil} then */
        void add(Command command) {
            Verb verb = command.verb();
            if (verb.kind == Command.Kind.SUBSCRIPTION || verb == Verb.HELLO || verb == Verb.AUTH) {
                throw new RedisError("ERR Command not allowed inside a transaction");
            }
            if (command.isWrite()) {
                // Checks the ids now, while no other command has run.
                command.likes();
            }
            bytes += command.bytesInMemory();
            if (bytes > BYTES_MAX) {
                throw new RedisError("ERR the transaction is too large: send it in parts, or as a pipeline");
            }
            queued.add(command);
        }

        long bytesInMemory() {
            return Math.min(bytes, BYTES_MAX);
        }

        void spoil() {
            spoiled = true;
        }

        /** The commands to run. They are as old as {@code EXEC}, because the client has decided only then. */
        List<Command> commands(Command exec) {
            if (spoiled) {
                throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
            }
            return queued.stream()
                    .map(command -> new Command(command.wordsFrom(0), exec.age()))
                    .toList();
        }
    }
}
