package dev.likewise.node.http.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Reads.Watched;
import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.likes.Forwarding;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.GatewayCounters;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.WebSocket;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Calls;
import dev.likewise.replication.proto.CellStatus;
import dev.likewise.replication.proto.FollowCall;
import dev.likewise.replication.proto.Followed;
import dev.likewise.replication.proto.Push;
import dev.likewise.replication.proto.Replies;
import dev.likewise.replication.proto.SubjectPart;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.CellFrames;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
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
 * A node's end of its gateways' links: {@code GET /v1/admin/gateway}. It gives each call of {@code cell.proto}
 * to a {@link GatewayCall}, and pushes the parts of counts that a gateway follows. Safe for all threads.
 */
public final class Gateways implements CountWatch {
    private static final long STATUS_MILLIS = 250;

    /** The most subjects that one piece of work on a read thread pushes. */
    private static final int PUSH_PARTS_MAX = 1_000;

    /** If more changed subjects wait for one gateway, its link is closed. It then reads all counts anew. */
    private static final int UNSENT_MAX = 2_000_000;

    /** Only replies to reads can be larger, so rejecting such a reply never hides a write. */
    private static final int SMALL_REPLY_BYTES = 64 << 10;

    private final HttpBackend backend;
    private final Services services;
    private final GatewayCounters counters;

    /** The links that follow anything. */
    private final List<Link> followers = new CopyOnWriteArrayList<>();

    private final AtomicLong lastPartNumber = new AtomicLong();
    private volatile Forwarding forwarding;

    public Gateways(HttpBackend backend, Services services) {
        this.backend = backend;
        this.services = services;
        this.counters = services.counters().gateways();
    }

    /** Takes links from now on. */
    public void serveWith(Forwarding publicPort) {
        forwarding = publicPort;
    }

    Forwarding forwarding() {
        return forwarding;
    }

    /** The line of the admin port's table. */
    public RouteSpec spec() {
        return RouteSpec.get(CellFrames.PATH, Media.NONE, (request, responder) -> {
            WebSocket.requireHandshake(request);
            if (forwarding == null) {
                throw new ProblemException(ProblemType.NOT_READABLE, "the node starts").retryAfter(1);
            }
            responder.respond(WebSocket.accept(
                    request, Optional.empty(), new Link(request.caller()), CellFrames.MESSAGE_BYTES_MAX));
        });
    }

    @Override
    public void changed(Subject subject) {
        for (Link link : followers) {
            link.changed(subject);
        }
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        for (Link link : followers) {
            link.changed(key, present);
        }
    }

    @Override
    public void changedAll() {
        followers.forEach(Link::changedAll);
    }

    /**
     * What a range adds to a subject.
     *
     * @return {@code null} if that needs the disk, and {@code mayBlock} is false
     */
    SubjectPart part(Reads reads, Subject subject, boolean mayBlock) {
        SubjectPart.Builder part = SubjectPart.newBuilder()
                .setSubject(CellFrames.name(subject))
                .setNumber(lastPartNumber.incrementAndGet());
        if (Relation.isFlag(subject.relation())) {
            StoredRegister flag = register(reads, new RegisterKey(subject, Relation.FLAG), mayBlock);
            return flag == null
                    ? null
                    : part.setFlag(CellFrames.bytes(flag.register())).build();
        }
        PnVector columns = mayBlock ? reads.columns(subject) : reads.publishedColumns(subject);
        return columns == null
                ? null
                : part.setColumns(CellFrames.bytes(Canonical.PN_VECTOR, columns))
                        .build();
    }

    private static StoredRegister register(Reads reads, RegisterKey key, boolean mayBlock) {
        return (mayBlock ? reads.registers(List.of(key)) : reads.registersInMemory(List.of(key))).get(0);
    }

    /** One gateway. All fields that are not concurrent belong to the socket's event loop. */
    final class Link implements WebSocket.Handler {
        private final Caller gateway;
        private final Queue<CallReply> replies = new ConcurrentLinkedQueue<>();
        private final Queue<Push> pushes = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean flushPlanned = new AtomicBoolean();
        private final Lease unsent =
                services.budgets().of(Resource.RESPONSE_BYTES).lease(Client.TRUSTED);
        private final Map<Watched, Set<String>> followed = Map.of(
                Watched.POST, ConcurrentHashMap.newKeySet(),
                Watched.USER, ConcurrentHashMap.newKeySet(),
                Watched.ALL_POSTS, ConcurrentHashMap.newKeySet());

        /** Subjects that are pushed as soon as a read thread is free. */
        private final Set<Subject> due = ConcurrentHashMap.newKeySet();

        /** Subjects that were due in this tick; true if they have changed again, and so are due in the next one. */
        private final Map<Subject, Boolean> recent = new ConcurrentHashMap<>();

        private final Map<RegisterKey, Boolean> dueLikes = new ConcurrentHashMap<>();
        private final AtomicBoolean pushing = new AtomicBoolean();
        private final List<Future<?>> timers = new ArrayList<>();
        private volatile UserRange followedRange = UserRange.NONE;
        private volatile WebSocket socket;
        private CellMap toldMap;
        private MemberTable toldMembers;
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
            repeat(this::beat, STATUS_MILLIS);
            flush();
        }

        private void repeat(Runnable task, long millis) {
            timers.add(services.supervisor().repeatOn(socket.loop(), "gateway-links", millis, task));
        }

        /** Closes the link if its admin token has been removed, and returns whether it did. */
        private boolean closeIfRevoked() {
            Optional<String> why = gateway.whyInvalid(services.clock().millis());
            why.ifPresent(reason -> socket.close(WebSocket.UNAUTHORIZED, reason));
            return why.isPresent();
        }

        private void beat() {
            if (closeIfRevoked()) {
                return;
            }
            statusDue = true;
            flush();
            planPush();
        }

        @Override
        public void message(byte[] bytes) {
            if (closeIfRevoked()) {
                return;
            }
            try {
                Calls calls = Calls.parseFrom(bytes);
                boolean late = System.nanoTime() - calls.getUntilNanos() > 0;
                for (Call call : calls.getCallsList()) {
                    counters.calls().increment();
                    GatewayCall one = new GatewayCall(Gateways.this, backend, services, this, call);
                    one.guard(() -> one.serve(late));
                }
            } catch (InvalidProtocolBufferException e) {
                socket.close(WebSocketCloseStatus.INVALID_PAYLOAD_DATA, "not a message of a gateway");
            }
        }

        Executor loop() {
            return socket.loop();
        }

        /** Charges a large reply to the budget for responses, until the gateway has caught up. Any thread. */
        Optional<Rejection> reserve(int bytes) {
            return bytes <= SMALL_REPLY_BYTES ? Optional.empty() : unsent.growIfNotExhausted(bytes);
        }

        /** Any thread. */
        void send(CallReply reply) {
            replies.add(reply);
            planFlush();
        }

        void follow(UserRange range, FollowCall call) {
            followedRange = range;
            if (call.getReset()) {
                followNothing();
            }
            if (timers.size() == 1) {
                repeat(this::tick, Math.max(1, call.getEveryMillis()));
                followers.add(this);
            }
            for (Followed one : call.getTopicsList()) {
                Watched topic = Watched.valueOf(one.getTopic());
                Set<String> ids = followed.get(topic);
                boolean changed = one.getWanted() ? ids.add(one.getId()) : ids.remove(one.getId());
                if (changed && topic == Watched.POST) {
                    counters.followedPosts().add(one.getWanted() ? 1 : -1);
                }
                if (one.getWanted()) {
                    pushAnew(topic, one.getId());
                } else {
                    // Otherwise, clients that keep changing their subscriptions could queue unlimited reads.
                    subjectsOf(topic, one.getId()).stream()
                            .filter(subject -> !follows(subject))
                            .forEach(due::remove);
                }
            }
            planPush();
        }

        private void pushAnew(Watched topic, String id) {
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
                case ALL_POSTS -> List.of();
            };
        }

        void changedAll() {
            followed.forEach((topic, ids) -> ids.forEach(id -> pushAnew(topic, id)));
            planPush();
        }

        private void followNothing() {
            counters.followedPosts().add(-followed.get(Watched.POST).size());
            followed.values().forEach(Set::clear);
        }

        /** The first change of a quiet subject is pushed at once, and further ones once a tick (ADR 0030). */
        void changed(Subject subject) {
            if (follows(subject) && !recent.merge(subject, false, (was, again) -> true)) {
                due.add(subject);
                planPush();
            }
        }

        private boolean follows(Subject subject) {
            int relation = subject.relation();
            return followed.get(relation == Relation.HIDES_COUNTS ? Watched.USER : Watched.POST)
                            .contains(subject.id())
                    || (!followed.get(Watched.ALL_POSTS).isEmpty()
                            && (relation == Relation.LIKE || relation == Relation.HIDES_COUNT));
        }

        void changed(RegisterKey key, boolean present) {
            if (key.subject().relation() == Relation.LIKE
                    && followed.get(Watched.USER).contains(key.member())) {
                dueLikes.put(key, present);
                planPush();
            }
        }

        private void tick() {
            for (Subject subject : List.copyOf(recent.keySet())) {
                if (!recent.remove(subject, false)) {
                    recent.put(subject, false);
                    due.add(subject);
                }
            }
            if (due.size() + dueLikes.size() > UNSENT_MAX) {
                close("the gateway reads too slowly");
            }
            planPush();
        }

        /** One push runs at a time, and none while the gateway does not read. If it cannot run now, a beat tries again. */
        private void planPush() {
            if (!(due.isEmpty() && dueLikes.isEmpty())
                    && socket.isWritable()
                    && pushing.compareAndSet(false, true)
                    && !services.pool().offer(Client.TRUSTED, this::push)) {
                pushing.set(false);
            }
        }

        private void push() {
            UserRange range = followedRange;
            Optional<Reads> reads = backend.cell().reads(range);
            try {
                // Without reads the map has changed. The gateway then follows its new range from the beginning.
                Push push = take(range, reads);
                if (reads.isPresent()) {
                    pushes.add(push);
                    planFlush();
                }
            } catch (StoreException e) {
                close("the store could not be read");
            }
            pushing.set(false);
            planPush();
        }

        /** Removes a change before it reads the part, so that a further change is due again. */
        private Push take(UserRange range, Optional<Reads> reads) {
            Push.Builder push = Push.newBuilder().setFrom(range.from()).setTo(range.to());
            for (Iterator<RegisterKey> keys = dueLikes.keySet().iterator();
                    keys.hasNext() && push.getPartsCount() < PUSH_PARTS_MAX; ) {
                RegisterKey key = keys.next();
                boolean present = dueLikes.remove(key);
                if (reads.isPresent() && range.has(key)) {
                    push.addKeys(CellFrames.bytes(key))
                            .addPresent(present)
                            .addParts(part(reads.get(), key.subject(), true));
                }
            }
            for (Iterator<Subject> subjects = due.iterator();
                    subjects.hasNext() && push.getPartsCount() < PUSH_PARTS_MAX; ) {
                Subject subject = subjects.next();
                subjects.remove();
                if (reads.isPresent() && range.hasPartOf(subject)) {
                    push.addParts(part(reads.get(), subject, true));
                }
            }
            return push.build();
        }

        /** All replies of one turn of the event loop share a message. */
        private void planFlush() {
            if (flushPlanned.compareAndSet(false, true)) {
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
            flushPlanned.set(false);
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
                if ((statusDue && socket.isWritable()) || !backend.cell().map().equals(toldMap)) {
                    message.setStatus(status());
                }
                if (message.hasStatus() || bytes > 0 || message.getPushesCount() > 0) {
                    socket.write(message.build().toByteArray());
                }
            } while (!replies.isEmpty() || !pushes.isEmpty());
            socket.flush();
            if (ended || socket.isWritable()) {
                unsent.release();
            }
        }

        private CellStatus.Builder status() {
            statusDue = false;
            NodeView view = backend.view();
            NodeView.Freshness freshness = view.freshness();
            CellStatus.Builder status = CellStatus.newBuilder()
                    .setCell(backend.cell().name())
                    .setReplica(view.self().toString())
                    .setNanos(System.nanoTime())
                    .setNotReady(view.notReady().orElse(""))
                    .setNotReadable(view.notReadable().orElse(view.isJoining() ? "joining" : ""))
                    .setTapAgeLimitMillis(view.tapAgeLimitMillis())
                    .setAsOfMicros(ChronoUnit.MICROS.between(Instant.EPOCH, freshness.asOf()))
                    .addAllBehind(freshness.behind())
                    .putAllLagMillis(freshness.lagMillis())
                    .putAllAdmissionRules(services.admission().rules());
            CellMap map = backend.cell().map();
            if (!map.equals(toldMap)) {
                toldMap = map;
                status.setMap(CellFrames.entries(map));
            }
            MemberTable members = view.members();
            if (!members.equals(toldMembers)) {
                toldMembers = members;
                status.setMembers(CellFrames.bytes(Canonical.MEMBER_TABLE, members));
            }
            return status;
        }

        private void close(String why) {
            onLoop(() -> socket.close(WebSocketCloseStatus.TRY_AGAIN_LATER, why));
        }

        @Override
        public void writable() {
            planFlush();
            planPush();
        }

        /** The admin port stays open until the node has answered all calls. The status says that the node stops. */
        @Override
        public void draining() {}

        @Override
        public void ended() {
            ended = true;
            unsent.release();
            followers.remove(this);
            timers.forEach(timer -> timer.cancel(false));
            followNothing();
            due.clear();
            dueLikes.clear();
            counters.links().decrement();
        }
    }
}
