package dev.likewise.node.cells.link;

import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Client;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Dispatcher;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.ElementsCall;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.proto.Parts;
import dev.likewise.replication.proto.ReadCall;
import dev.likewise.replication.proto.RowsCall;
import dev.likewise.replication.proto.SubscriptionChange;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.replication.wire.IdempotencyEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves one call from a gateway, from its arrival to its reply. It starts on the link's event loop, and never blocks
 * it.
 */
final class GatewayCall implements GatewayWrites.ReplyChannel, Responder {
    /** The maximum page size, as in {@link Reads#elementsAfter}. */
    private static final int ROWS_MAX = 1_001;

    private final GatewayLinks gateways;
    private final GatewayLinks.NodeParts backend;
    private final Services services;
    private final GatewayLinks.Link link;
    private final Call call;
    private final RequestContext context;

    GatewayCall(
            GatewayLinks gateways,
            GatewayLinks.NodeParts backend,
            Services services,
            GatewayLinks.Link link,
            Call call) {
        this.gateways = gateways;
        this.backend = backend;
        this.services = services;
        this.link = link;
        this.call = call;
        this.context = services.tracing()
                .resume(
                        call.hasWrite()
                                ? call.getWrite().getTap().getOrigin()
                                : ForwardedTaps.originOf(call.hasTap() ? call.getTap() : call.getRequest()),
                        "serve gateway");
    }

    @Override
    public RequestContext context() {
        return context;
    }

    /**
     * @param late whether the call's deadline has passed, so that the gateway may have sent it to another node
     */
    void serve(boolean late) {
        try {
            if (!range().isEmpty()
                    && (backend.cell().map().equals(CellMap.EMPTY)
                            || backend.cell().whyOutdated().isPresent())) {
                // A write would make this node reject the map that is on its way, or would never reach the cell.
                throw misdirected();
            }
            switch (call.getCallCase()) {
                case TAP ->
                    writesTo(CellFrames.subject(call.getTap().getTap()), late).tap(call.getTap(), fence(), this);
                case WRITE ->
                    writesTo(CellFrames.key(call.getWrite().getKey()).subject(), late)
                            .write(call.getWrite(), fence(), this);
                case REQUEST -> request(late);
                case READ -> read();
                case ELEMENTS -> fromDisk(() -> elements(reads(), call.getElements()));
                case REGISTERS -> registers();
                case ROWS -> fromDisk(() -> rows(reads(), call.getRows()));
                case IDEMPOTENCY_RECORD -> fromDisk(this::idempotencyRecord);
                case SUBSCRIBE -> follow();
                case MERGE_MAP -> fromDisk(this::mergeMap);
                case APPLIED ->
                    send(CallReply.newBuilder().putAllApplied(backend.view().applied(Subject.post(call.getApplied()))));
                case HAS_DATA ->
                    fromDisk(() ->
                            CallReply.newBuilder().setHasData(backend.cell().hasData()));
                case CALL_NOT_SET ->
                    throw new ServiceException(ErrorCode.NOT_READABLE, "this version does not support the call");
            }
        } catch (IllegalArgumentException e) {
            throw new ServiceException(ErrorCode.BAD_REQUEST, "invalid call from the gateway: " + e.getMessage());
        }
    }

    /** Only routes write bodies, and the eraser would take a write to its relation for an operator's request. */
    private GatewayWrites writesTo(Subject subject, boolean late) {
        requireNotLate(late);
        Relation relation = requireOfUsers(subject.relation());
        if (relation.payload() == Relation.Payload.BODY || relation.erasure() == Relation.ErasureRule.DERIVED) {
            throw new ServiceException(ErrorCode.NOT_ALLOWED, "a gateway cannot write " + relation.label());
        }
        return backend.writes();
    }

    private static Relation requireOfUsers(Relation relation) {
        if (relation.erasure() == Relation.ErasureRule.RETAINED) {
            throw new ServiceException(ErrorCode.NOT_ALLOWED, "a gateway has no access to " + relation.label());
        }
        return relation;
    }

    /** Rejects a late write, which could overwrite what the user has since done on another node. */
    private static void requireNotLate(boolean late) {
        if (late) {
            throw new ServiceException(ErrorCode.NOT_WRITABLE, "the call arrived after its deadline");
        }
    }

    private void request(boolean late) {
        requireReadable();
        if (!hasRangeOfRequest()) {
            throw misdirected();
        }
        requireNotLate(late);
        ForwardFrame request = call.getRequest();
        String user = request.getUser().isEmpty() ? null : Query.checkedInternalId("user", request.getUser());
        gateways.publicPort()
                .runForwarded(Caller.of(user, request.getRead(), link.credential()), request.getRead(), this);
    }

    /**
     * Routes operate on the node's own range. A request without a range addresses this node, whichever users it owns.
     */
    private boolean hasRangeOfRequest() {
        return range().isEmpty() || range().equals(backend.cell().range());
    }

    /**
     * @throws ServiceException if this node cannot currently read the call's range
     */
    private Reads reads() {
        requireReadable();
        return backend.cell().reads(range()).orElseThrow(this::misdirected);
    }

    private void requireReadable() {
        backend.view().notReadable().ifPresent(reason -> {
            throw new ServiceException(ErrorCode.NOT_READABLE, reason);
        });
    }

    private ServiceException misdirected() {
        return new ServiceException(ErrorCode.MISDIRECTED, "this node does not own the user range " + range());
    }

    private void fromDisk(Supplier<CallReply.Builder> read) {
        services.pool().run(this, () -> send(read.get()));
    }

    /** Tries a read on this thread, and repeats it on a read thread if it returns {@code null}. */
    private void fromMemoryFirst(Function<Boolean, CallReply.Builder> read) {
        CallReply.Builder reply = read.apply(false);
        if (reply == null) {
            fromDisk(() -> read.apply(true));
        } else {
            send(reply);
        }
    }

    private void read() {
        List<Subject> subjects = PartFrames.subjects(call.getRead().getSubjects());
        List<RegisterKey> keys = keysOf(call.getRead(), subjects);
        gateways.counters().parts().add(subjects.size());
        fromMemoryFirst(mayBlock -> {
            Reads reads = reads();
            // Read the registers before the counters, so that a user who sees a like also sees it counted.
            List<StoredRegister> registers = GatewayLinks.registers(reads, keys, mayBlock);
            if (registers == null) {
                return null;
            }
            CallReply.Builder reply = CallReply.newBuilder();
            registers.forEach(stored -> reply.addRegisters(CellFrames.bytes(stored.register())));
            return withParts(reply, reads, subjects, mayBlock);
        });
    }

    private void registers() {
        List<RegisterKey> keys =
                call.getRegisters().getKeysList().stream().map(CellFrames::key).toList();
        keys.forEach(key -> requireOfUsers(key.subject().relation()));
        fromMemoryFirst(mayBlock -> {
            // A long list would delay the other calls of the link.
            List<StoredRegister> found =
                    mayBlock || keys.size() <= ROWS_MAX ? GatewayLinks.registers(reads(), keys, mayBlock) : null;
            return found == null
                    ? null
                    : CallReply.newBuilder()
                            .addAllRegisters(found.stream()
                                    .map(stored -> CellFrames.bytes(stored.register()))
                                    .toList());
        });
    }

    private static List<RegisterKey> keysOf(ReadCall read, List<Subject> subjects) {
        if (read.getRegistersCount() == 0) {
            return List.of();
        }
        String element = Ids.check("element", read.getElement());
        List<RegisterKey> keys = new ArrayList<>(read.getRegistersCount());
        for (int i = 0; i < read.getRegistersCount(); i++) {
            int index = read.getRegisters(i);
            if (index < 0 || index >= subjects.size()) {
                throw new IllegalArgumentException(
                        "register: subject " + index + " (expected: below " + subjects.size() + ")");
            }
            keys.add(new RegisterKey(subjects.get(index), element));
        }
        return keys;
    }

    private CallReply.Builder withParts(
            CallReply.Builder reply, Reads reads, List<Subject> subjects, boolean mayBlock) {
        Parts parts = gateways.parts(reads, subjects, mayBlock);
        return parts == null ? null : reply.setParts(parts);
    }

    private CallReply.Builder idempotencyRecord() {
        // Called only for its checks: a node that does not own the user does not have the user's records either.
        reads();
        CallReply.Builder reply = CallReply.newBuilder();
        IdempotencyKey key = new IdempotencyKey(
                call.getIdempotencyRecord().getKeyHigh(),
                call.getIdempotencyRecord().getKeyLow());
        backend.idempotencyRecords()
                .find(call.getIdempotencyRecord().getUser(), key)
                .ifPresent(found -> reply.setIdempotencyRecord(IdempotencyEntries.entry(found)));
        return reply;
    }

    private CallReply.Builder mergeMap() {
        try {
            CellMap map = Canonical.CELL_MAP.decode(call.getMergeMap().toByteArray());
            OtherCells others = OtherCells.valueOf(call.getOtherCells().name());
            backend.cell().mergeMap(new Offer(map, call.getCellServed(), others));
            return CallReply.newBuilder();
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new ServiceException(ErrorCode.CONFLICT, e.getMessage());
        }
    }

    private void follow() {
        if (call.getSubscribe().getTopicsList().stream().anyMatch(SubscriptionChange::getSubscribed)) {
            // Called only for its checks. Unsubscribing is always allowed.
            reads();
        }
        link.follow(range(), call.getSubscribe());
        send(CallReply.newBuilder());
    }

    @Override
    public Client chargedTo() {
        return ForwardedTaps.clientOf(call.getRequest());
    }

    @Override
    public Executor executor() {
        return link.loop();
    }

    /**
     * Sends a reply, adding the part that a write has changed. The write has been applied, so the reply is sent even if
     * that part cannot be read.
     */
    @Override
    public void reply(CallReply.Builder reply) {
        // If the cell has split during the read, a page of an export would lack the other half.
        if (call.getRequest().getRead().getMethod().equals("GET") && !hasRangeOfRequest()) {
            reject(misdirected());
            return;
        }
        Optional<Reads> reads = backend.cell().reads(range());
        if (reads.isEmpty() || !(call.hasTap() || call.hasWrite())) {
            send(reply);
            return;
        }
        List<Subject> written = List.of(
                call.hasTap()
                        ? CellFrames.subject(call.getTap().getTap())
                        : CellFrames.key(call.getWrite().getKey()).subject());
        if (!sendWithParts(reply, reads.get(), written, false)
                && !services.pool().offer(chargedTo(), () -> sendWithParts(reply, reads.get(), written, true))) {
            send(reply);
        }
    }

    /** Returns false without sending anything if the parts require the disk and {@code mayBlock} is false. */
    private boolean sendWithParts(CallReply.Builder reply, Reads reads, List<Subject> written, boolean mayBlock) {
        try {
            if (withParts(reply, reads, written, mayBlock) == null) {
                return false;
            }
        } catch (StoreException e) {
            reply.clearParts();
        }
        send(reply);
        return true;
    }

    @Override
    public void reject(ServiceException problem) {
        context.end(ForwardedTaps.errorOf(problem));
        send(CallReply.newBuilder().setProblem(Problems.encode(problem)));
    }

    private void send(CallReply.Builder reply) {
        context.end(null);
        CallReply complete = reply.setId(call.getId()).build();
        // A 429 would tell the client of a write that it had no effect.
        boolean isRead = call.getRequest().getRead().getMethod().equals("GET")
                || call.getRequest().getRead().getTarget().startsWith(Dispatcher.FOR_GATEWAYS);
        link.reserve(isRead ? chargedTo() : Client.TRUSTED, complete.getSerializedSize())
                .ifPresentOrElse(rejection -> reject(ServiceException.of(rejection)), () -> link.send(complete));
    }

    private Fence fence() {
        return Fence.above(new HybridTimestamp(call.getAfter()));
    }

    private UserRange range() {
        return new UserRange(call.getFrom(), call.getTo());
    }

    private static CallReply.Builder elements(Reads reads, ElementsCall call) {
        Subject subject = CellFrames.subject(call.getSubject());
        requireOfUsers(subject.relation());
        int max = Math.min(ROWS_MAX, Math.max(1, call.getMax()));
        CallReply.Builder reply = CallReply.newBuilder();
        for (PresentElement found : call.getBackwards()
                ? reads.elementsBefore(subject, call.getAfter(), max)
                : reads.elementsAfter(subject, call.getAfter(), max)) {
            reply.addElements(found.element()).addRegisters(CellFrames.bytes(found.register()));
        }
        return reply;
    }

    private static CallReply.Builder rows(Reads reads, RowsCall call) {
        Optional<ElementRow> after =
                call.hasAfter() ? Optional.of(CellFrames.row(call.getElement(), call.getAfter())) : Optional.empty();
        CallReply.Builder reply = CallReply.newBuilder();
        reads.rowsOf(
                        call.getElement(),
                        Relation.of(call.getRelation(), call.getRelationName()),
                        after,
                        Math.min(ROWS_MAX, Math.max(1, call.getMax())))
                .forEach(row -> reply.addRows(CellFrames.row(row)));
        return reply;
    }

    @Override
    public void respond(Response response) {
        reply(CallReply.newBuilder()
                .setResponse(ForwardResponseFrame.newBuilder().setRead(response.toForward())));
    }
}
