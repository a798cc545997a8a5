package dev.likewise.node.cells.link;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.SharedSettings;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.WebSocket;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.CellNodeStatus;
import dev.likewise.replication.proto.Parts;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.proto.SubscribeCall;
import dev.likewise.replication.proto.SubscriptionChange;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.CellFrames;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node's end of the links from gateways, served at {@code GET /v1/admin/gateway}. It passes each call of
 * {@code cell.proto} to a {@link GatewayCall}, and pushes the parts of the counts that a gateway has subscribed to.
 * Thread-safe.
 */
public final class GatewayLinks implements Feature, CountWatch {
    private static final long HEARTBEAT_MILLIS = 250;
    private static final Build BUILD = Build.current(ServerView.version());

    /** The maximum number of subjects that one task on a read thread pushes. */
    private static final int PUSH_PARTS_MAX = 1_000;

    /** If more changed subjects are queued for one gateway, its link is closed, after which it rereads all counts. */
    private static final int UNSENT_MAX = 2_000_000;

    /** Only replies to reads can be larger, so rejecting such a reply never hides a write. */
    private static final int SMALL_REPLY_BYTES = 64 << 10;

    private final NodeParts backend;
    private final Services services;
    private final GatewayCounters counters = new GatewayCounters();
    private final Worker worker;

    /** Some settings name files, whose content can change. */
    private final Runnable rereadSettings;

    private volatile SharedSettings settings;

    /** The links that have subscribed to anything. */
    private final List<Link> subscribers = new CopyOnWriteArrayList<>();

    private final AtomicLong lastPartNumber = new AtomicLong();
    /** {@code null} until {@link #start}. */
    private volatile HttpServer publicPort;

    /** The parts of a node that serve the calls of gateways. */
    public record NodeParts(NodeView view, OwnCell cell, IdempotencyRecords idempotencyRecords, GatewayWrites writes) {}

    public GatewayLinks(NodeParts backend, Services services) {
        this.backend = backend;
        this.services = services;
        settings = SharedSettings.ofNode(services.settings());
        worker = services.supervisor().worker("shared-settings");
        rereadSettings = worker.repeatOnDemand(Duration.ofSeconds(1), () -> {
            settings = SharedSettings.ofNode(services.settings());
            return false;
        });
    }

    @Override
    public void close() {
        worker.cancel();
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(linkRoute().allow(Role.GATEWAY));
    }

    @Override
    public Optional<CountWatch> countWatch() {
        return Optional.of(this);
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        counters.writeMetrics(out);
    }

    @Override
    public void start(HttpServer server) {
        publicPort = server;
    }

    HttpServer publicPort() {
        return publicPort;
    }

    public GatewayCounters counters() {
        return counters;
    }

    private RouteSpec linkRoute() {
        return RouteSpec.get(CellFrames.PATH, Media.NONE, (request, responder) -> {
            WebSocket.requireHandshake(request);
            if (publicPort == null) {
                throw new ServiceException(ErrorCode.NOT_READABLE, "the node is starting");
            }
            responder.respond(WebSocket.accept(
                    request, Optional.empty(), new Link(request.caller()), CellFrames.MESSAGE_BYTES_MAX));
        });
    }

    @Override
    public void changed(Subject subject) {
        for (Link link : subscribers) {
            link.changed(subject);
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        for (Link link : subscribers) {
            link.changed(key, present);
        }
    }

    @Override
    public void changedAll() {
        subscribers.forEach(Link::changedAll);
    }

    /**
     * Returns the contribution of a user range to each subject. The flags are read after the counters, so that a count
     * is visible only if it was read before it was hidden.
     *
     * @return {@code null} if that requires the disk and {@code mayBlock} is false
     */
    Parts parts(Reads reads, List<Subject> subjects, boolean mayBlock) {
        long number = lastPartNumber.incrementAndGet();
        PartFrames.Encoder parts = new PartFrames.Encoder();
        List<RegisterKey> flagKeys = new ArrayList<>();
        for (Subject subject : subjects) {
            if (subject.relation().isFlag()) {
                flagKeys.add(new RegisterKey(subject, Relation.FLAG));
            } else {
                PnVector entries = mayBlock ? reads.counterEntries(subject) : reads.publishedEntries(subject);
                if (entries == null) {
                    return null;
                }
                parts.addCounter(entries);
            }
        }
        List<StoredRegister> flags = registers(reads, flagKeys, mayBlock);
        if (flags == null) {
            return null;
        }
        flags.forEach(flag -> parts.addFlag(flag.register()));
        return parts.build(number);
    }

    /** Returns {@code null} if a register requires the disk and {@code mayBlock} is false. */
    static List<StoredRegister> registers(Reads reads, List<RegisterKey> keys, boolean mayBlock) {
        if (keys.isEmpty()) {
            return List.of();
        }
        List<StoredRegister> found = mayBlock ? reads.registers(keys) : reads.registersInMemory(keys);
        return found.stream().anyMatch(Objects::isNull) ? null : found;
    }

    /** The link to one gateway. Fields that are not thread-safe are confined to the socket's event loop. */
    final class Link implements WebSocket.Handler {
        private final Caller gateway;
        private final Queue<CallReply> replies = new ConcurrentLinkedQueue<>();
        private final Queue<Push> pushes = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean flushScheduled = new AtomicBoolean();
        private final Queue<Lease> unsent = new ConcurrentLinkedQueue<>();
        private final Map<Watched, Set<String>> subscriptions = Map.of(
                Watched.POST,
                ConcurrentHashMap.newKeySet(),
                Watched.NAMED,
                ConcurrentHashMap.newKeySet(),
                Watched.USER,
                ConcurrentHashMap.newKeySet(),
                Watched.ALL_POSTS,
                ConcurrentHashMap.newKeySet());

        /** Subjects to push as soon as a read thread is free. */
        private final Set<Subject> due = ConcurrentHashMap.newKeySet();

        /**
         * Subjects that became due in this tick. True means that one has changed again, and is due in the next tick.
         */
        private final Map<Subject, Boolean> recent = new ConcurrentHashMap<>();

        private final Map<RegisterKey, Boolean> dueLikes = new ConcurrentHashMap<>();
        private final AtomicBoolean pushing = new AtomicBoolean();
        private final List<Future<?>> timers = new ArrayList<>();
        private volatile UserRange subscribedRange = UserRange.NONE;
        private volatile WebSocket socket;

        // The node's as_of, up to which all changes are due or pushed, are queued as pushes, and have been sent.
        private volatile Instant dueUntil = Instant.EPOCH;
        private volatile Instant queuedUntil = Instant.EPOCH;
        /** Nothing that is older than the link has to be pushed. */
        private Instant sentUntil = backend.view().freshness().asOf();

        private MemberTable sentMembers = MemberTable.EMPTY;
        private boolean statusDue = true;
        private boolean ended;

        Link(Caller gateway) {
            this.gateway = gateway;
        }

        @Override
        public boolean isBinary() {
            return true;
        }

        @Override
        public void opened(WebSocket opened) {
            socket = opened;
            counters.links().increment();
            repeat(this::heartbeat, HEARTBEAT_MILLIS);
            flush();
        }

        private void repeat(Runnable task, long millis) {
            timers.add(services.supervisor().repeatOn(socket.loop(), "gateway-links", millis, task));
        }

        /** Closes the link if its credential has been removed, and returns whether it did. */
        private boolean closeIfRevoked() {
            Optional<String> why = gateway.whyInvalid(services.clock().millis());
            why.ifPresent(reason -> socket.close(WebSocket.UNAUTHORIZED, reason));
            return why.isPresent();
        }

        private void heartbeat() {
            if (closeIfRevoked()) {
                return;
            }
            statusDue = true;
            flush();
            schedulePush();
        }

        @Override
        public void message(byte[] bytes) {
            if (closeIfRevoked()) {
                return;
            }
            try {
                Calls calls = Calls.parseFrom(bytes);
                if (!BUILD.speaks(calls.getProtocol())) {
                    socket.close(WebSocketCloseStatus.PROTOCOL_ERROR, "not a protocol version of this node");
                    return;
                }
                counters.messages().increment();
                boolean late = System.nanoTime() - calls.getUntilNanos() > 0;
                for (Call call : calls.getCallsList()) {
                    counters.calls().increment();
                    GatewayCall one = new GatewayCall(GatewayLinks.this, backend, services, this, call);
                    one.guard(() -> one.serve(late));
                }
            } catch (InvalidProtocolBufferException e) {
                socket.close(WebSocketCloseStatus.INVALID_PAYLOAD_DATA, "not a valid gateway message");
            }
        }

        String credential() {
            return gateway.credential();
        }

        Executor loop() {
            return socket.loop();
        }

        /** Charges a large reply to the client that has asked for it, until the gateway has caught up. Thread-safe. */
        Optional<Rejection> reserve(Client client, int bytes) {
            if (bytes <= SMALL_REPLY_BYTES) {
                return Optional.empty();
            }
            Lease lease = services.budgets().of(Resource.RESPONSE_BYTES).lease(client);
            Optional<Rejection> rejection = lease.growIfNotExhausted(bytes);
            if (rejection.isEmpty()) {
                unsent.add(lease);
            }
            return rejection;
        }

        private void releaseUnsent() {
            for (Lease lease = unsent.poll(); lease != null; lease = unsent.poll()) {
                lease.release();
            }
        }

        /** Queues a reply. Thread-safe. */
        void send(CallReply reply) {
            replies.add(reply);
            scheduleFlush();
        }

        void follow(UserRange range, SubscribeCall call) {
            subscribedRange = range;
            if (call.getReset()) {
                unsubscribeAll();
            }
            if (timers.size() == 1) {
                repeat(this::tick, Math.max(1, call.getIntervalMillis()));
                subscribers.add(this);
            }
            for (SubscriptionChange one : call.getTopicsList()) {
                Watched topic = Watched.valueOf(one.getTopic());
                Set<String> ids = subscriptions.get(topic);
                boolean changed = one.getSubscribed() ? ids.add(one.getId()) : ids.remove(one.getId());
                if (changed && topic == Watched.POST) {
                    counters.subscribedPosts().add(one.getSubscribed() ? 1 : -1);
                }
                if (one.getSubscribed()) {
                    markDue(topic, one.getId());
                } else {
                    // Otherwise, clients that keep changing their subscriptions could queue unlimited reads.
                    subjectsOf(topic, one.getId()).stream()
                            .filter(subject -> !isSubscribedTo(subject))
                            .forEach(due::remove);
                }
            }
            schedulePush();
        }

        private void markDue(Watched topic, String id) {
            due.addAll(subjectsOf(topic, id));
        }

        private static List<Subject> subjectsOf(Watched topic, String id) {
            return switch (topic) {
                case POST ->
                    List.of(
                            Subject.post(Ids.check("post", id)),
                            RegisterKey.hideCount(id).subject());
                case USER ->
                    List.of(RegisterKey.hideAllCounts(Ids.check("user", id)).subject());
                case NAMED -> List.of(Watched.subjectOf(id));
                case ALL_POSTS -> List.of();
            };
        }

        void changedAll() {
            subscriptions.forEach((topic, ids) -> ids.forEach(id -> markDue(topic, id)));
            schedulePush();
        }

        private void unsubscribeAll() {
            counters.subscribedPosts().add(-subscriptions.get(Watched.POST).size());
            subscriptions.values().forEach(Set::clear);
        }

        /** Pushes the first change to an idle subject immediately, and further changes once per tick (ADR 0014). */
        void changed(Subject subject) {
            if (isSubscribedTo(subject) && !recent.merge(subject, false, (was, again) -> true)) {
                due.add(subject);
                schedulePush();
            }
        }

        private boolean isSubscribedTo(Subject subject) {
            Relation relation = subject.relation();
            return Watched.of(relation)
                            .filter(topic -> subscriptions.get(topic).contains(Watched.idOf(subject)))
                            .isPresent()
                    || (!subscriptions.get(Watched.ALL_POSTS).isEmpty()
                            && (relation == Relation.LIKE || relation == Relation.HIDES_COUNT || relation.isNamed()));
        }

        void changed(RegisterKey key, boolean present) {
            if (key.subject().relation() == Relation.LIKE
                    && subscriptions.get(Watched.USER).contains(key.element())) {
                dueLikes.put(key, present);
                schedulePush();
            }
        }

        private void tick() {
            Instant asOf = backend.view().freshness().asOf();
            for (Subject subject : List.copyOf(recent.keySet())) {
                if (!recent.remove(subject, false)) {
                    recent.put(subject, false);
                    due.add(subject);
                }
            }
            dueUntil = asOf;
            if (due.size() + dueLikes.size() > UNSENT_MAX) {
                close("the gateway reads too slowly");
            }
            schedulePush();
        }

        /**
         * Schedules a push. Only one runs at a time, and none while the gateway is not reading. If it cannot run now,
         * the next heartbeat retries.
         */
        private void schedulePush() {
            if (!(due.isEmpty() && dueLikes.isEmpty())
                    && socket.isWritable()
                    && pushing.compareAndSet(false, true)
                    && !services.pool().offer(Client.TRUSTED, this::push)) {
                pushing.set(false);
            }
        }

        private void push() {
            UserRange range = subscribedRange;
            Instant until = dueUntil;
            Optional<Reads> reads = backend.cell().reads(range);
            try {
                // If there are no reads, the map has changed, and the gateway will resubscribe with its new range.
                Push push = drainDue(range, reads);
                if (reads.isPresent()) {
                    pushes.add(push);
                    scheduleFlush();
                }
                if (push.getSubjects().getRelationsCount() < PUSH_PARTS_MAX) {
                    queuedUntil = until;
                }
            } catch (StoreException e) {
                close("the store could not be read");
            } catch (RuntimeException e) {
                // Heartbeats on a link that no longer pushes would make the gateway's counts look current.
                close("a push has failed");
                throw e;
            }
            pushing.set(false);
            schedulePush();
        }

        /** Removes each change before reading its part, so that a concurrent change makes the subject due again. */
        private Push drainDue(UserRange range, Optional<Reads> reads) {
            Push.Builder push = Push.newBuilder().setFrom(range.from()).setTo(range.to());
            List<Subject> changed = new ArrayList<>();
            for (Iterator<RegisterKey> keys = dueLikes.keySet().iterator();
                    keys.hasNext() && changed.size() < PUSH_PARTS_MAX; ) {
                RegisterKey key = keys.next();
                boolean present = dueLikes.remove(key);
                if (reads.isPresent() && range.contains(key)) {
                    push.addKeys(CellFrames.bytes(key)).addPresent(present);
                    changed.add(key.subject());
                }
            }
            for (Iterator<Subject> subjects = due.iterator(); subjects.hasNext() && changed.size() < PUSH_PARTS_MAX; ) {
                Subject subject = subjects.next();
                subjects.remove();
                if (reads.isPresent() && range.hasPartOf(subject)) {
                    changed.add(subject);
                }
            }
            reads.ifPresent(own -> push.setSubjects(PartFrames.names(changed)).setParts(parts(own, changed, true)));
            return push.build();
        }

        /** Schedules a flush, so that all replies from one iteration of the event loop share a message. */
        private void scheduleFlush() {
            if (flushScheduled.compareAndSet(false, true)) {
                onLoop(this::flush);
            }
        }

        private void onLoop(Runnable task) {
            try {
                socket.loop().execute(task);
            } catch (RejectedExecutionException stopped) {
                // The node has closed the socket.
            }
        }

        private void flush() {
            flushScheduled.set(false);
            do {
                Replies.Builder message = Replies.newBuilder();
                int bytes = 0;
                while (bytes < CellFrames.MESSAGE_BYTES && !replies.isEmpty()) {
                    CallReply reply = replies.remove();
                    message.addReplies(reply);
                    bytes += reply.getSerializedSize();
                }
                if (!pushes.isEmpty()) {
                    message.addPushes(pushes.remove());
                }
                if ((statusDue && socket.isWritable()) || hasMapChanged()) {
                    message.setStatus(status());
                }
                if (message.hasStatus() || bytes > 0 || message.getPushesCount() > 0) {
                    socket.write(message.build().toByteArray());
                }
            } while (!replies.isEmpty() || !pushes.isEmpty());
            socket.flush();
            if (ended || socket.isWritable()) {
                releaseUnsent();
            }
        }

        private boolean hasMapChanged() {
            return !sentMembers.cell().equals(backend.view().members().cell());
        }

        private CellNodeStatus.Builder status() {
            statusDue = false;
            NodeView view = backend.view();
            NodeView.Freshness freshness = view.freshness();
            CellNodeStatus.Builder status = CellNodeStatus.newBuilder()
                    .setProtocol(BUILD.maxProtocol())
                    .setMinProtocol(BUILD.minProtocol())
                    .setVersion(BUILD.version())
                    .setCell(backend.cell().name())
                    .setReplica(view.self().toString())
                    .setNanos(System.nanoTime())
                    .setNotReady(view.notReady().orElse(""))
                    .setNotReadable(view.notReadable().orElse(view.isJoining() ? "joining" : ""))
                    .setTapAgeLimitMillis(view.tapAgeLimitMillis())
                    .setAsOfMicros(ChronoUnit.MICROS.between(Instant.EPOCH, asOfOfPushes(freshness.asOf())))
                    .setAcks(view.region().acks().toWire())
                    .addAllBehind(freshness.behind())
                    .putAllLagMillis(freshness.stalenessMillis())
                    .putAllSharedSettings(settings.values());
            rereadSettings.run();
            MemberTable members = view.members();
            if (!members.equals(sentMembers)) {
                sentMembers = members;
                status.setMembers(CellFrames.bytes(Canonical.MEMBER_TABLE, members));
            }
            return status;
        }

        /** Holds back the node's {@code as_of} until its changes are sent, because gateways date pushed parts by it. */
        private Instant asOfOfPushes(Instant asOf) {
            Instant queued = recent.isEmpty() && due.isEmpty() && !pushing.get() ? asOf : queuedUntil;
            if (pushes.isEmpty() && queued.isAfter(sentUntil)) {
                sentUntil = queued;
            }
            return sentUntil.isBefore(asOf) ? sentUntil : asOf;
        }

        private void close(String reason) {
            onLoop(() -> socket.close(WebSocketCloseStatus.TRY_AGAIN_LATER, reason));
        }

        @Override
        public void writable() {
            scheduleFlush();
            schedulePush();
        }

        /** The admin port stays open until the node has replied to all calls, and the status announces the shutdown. */
        @Override
        public void draining() {}

        @Override
        public void ended() {
            ended = true;
            releaseUnsent();
            subscribers.remove(this);
            timers.forEach(timer -> timer.cancel(false));
            unsubscribeAll();
            due.clear();
            dueLikes.clear();
            counters.links().decrement();
        }
    }
}
