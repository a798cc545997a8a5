package dev.likewise.node.http.admin;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.likes.Forwarding;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.replication.proto.Call;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.Followed;
import dev.likewise.replication.proto.MembersCall;
import dev.likewise.replication.proto.RowsCall;
import dev.likewise.replication.proto.SubjectPart;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.CellFrames;
import dev.likewise.replication.wire.ReceiptEntries;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** One call of a gateway, from its arrival to its reply. It begins on the link's event loop, and never blocks it. */
final class GatewayCall implements Forwarding.Relay {
    /** The most rows of a list, as in {@link Reads#members}. */
    private static final int ROWS_MAX = 1_001;

    private final Gateways gateways;
    private final HttpBackend backend;
    private final Services services;
    private final Gateways.Link link;
    private final Call call;

    GatewayCall(Gateways gateways, HttpBackend backend, Services services, Gateways.Link link, Call call) {
        this.gateways = gateways;
        this.backend = backend;
        this.services = services;
        this.link = link;
        this.call = call;
    }

    /** @param late whether the gateway may have given this call to another node by now */
    void serve(boolean late) {
        try {
            switch (call.getCallCase()) {
                case TAP -> inTime(late).serveTap(call.getTap(), fence(), this);
                case WRITE -> inTime(late).serveWrite(call.getWrite(), fence(), this);
                case REQUEST -> request(late);
                case LOOK -> look();
                case MEMBERS -> fromDisk(() -> members(reads(), call.getMembers()));
                case ROWS -> fromDisk(() -> rows(reads(), call.getRows()));
                case RECEIPT -> fromDisk(this::receipt);
                case FOLLOW -> follow();
                case LEARN -> fromDisk(this::learn);
                case APPLIED ->
                    send(CallReply.newBuilder().putAllApplied(backend.view().applied(Subject.post(call.getApplied()))));
                case HAS_DATA ->
                    fromDisk(() ->
                            CallReply.newBuilder().setHasData(backend.cell().hasData()));
                case CALL_NOT_SET ->
                    throw new ProblemException(ProblemType.NOT_READABLE, "this version does not know the call");
            }
        } catch (IllegalArgumentException e) {
            throw new ProblemException(ProblemType.BAD_REQUEST, "the gateway's call: " + e.getMessage());
        }
    }

    /** A late copy of a write could win over what the user has done since at another node. */
    private Forwarding inTime(boolean late) {
        if (late) {
            throw new ProblemException(ProblemType.NOT_WRITABLE, "the call was too long on its way").retryAfter(1);
        }
        return gateways.forwarding();
    }

    private void request(boolean late) {
        requireReadable();
        if (!hasRangeOfRequest()) {
            throw misdirected();
        }
        inTime(late).serveRequest(call.getRequest(), this);
    }

    /** A route sees the node's own range. A request without a range is for this node, whichever users it has. */
    private boolean hasRangeOfRequest() {
        return range().isEmpty() || range().equals(backend.cell().range());
    }

    /** @throws ProblemException if this node cannot read the call's range now */
    private Reads reads() {
        requireReadable();
        return backend.cell().reads(range()).orElseThrow(this::misdirected);
    }

    private void requireReadable() {
        backend.view().notReadable().ifPresent(why -> {
            throw new ProblemException(ProblemType.NOT_READABLE, why).retryAfter(1);
        });
    }

    private ProblemException misdirected() {
        return new ProblemException(ProblemType.MISDIRECTED, "this node does not have the users " + range());
    }

    private void fromDisk(Supplier<CallReply.Builder> read) {
        services.pool().run(this, () -> send(read.get()));
    }

    /** Tries a read on this thread, and again on a read thread if it returns {@code null}. */
    private void fromMemoryFirst(Function<Boolean, CallReply.Builder> read) {
        CallReply.Builder reply = read.apply(false);
        if (reply == null) {
            fromDisk(() -> read.apply(true));
        } else {
            send(reply);
        }
    }

    private void look() {
        List<RegisterKey> keys =
                call.getLook().getKeysList().stream().map(CellFrames::key).toList();
        List<Subject> subjects = call.getLook().getSubjectsList().stream()
                .map(CellFrames::subject)
                .toList();
        services.counters().gateways().parts().add(subjects.size());
        fromMemoryFirst(mayBlock -> {
            Reads reads = reads();
            // Registers before columns, so that a user who sees a like also sees it counted.
            CallReply.Builder reply = CallReply.newBuilder();
            for (StoredRegister stored : mayBlock ? reads.registers(keys) : reads.registersInMemory(keys)) {
                if (stored == null) {
                    return null;
                }
                reply.addRegisters(CellFrames.bytes(stored.register()));
            }
            return withParts(reply, reads, subjects, mayBlock);
        });
    }

    private CallReply.Builder withParts(
            CallReply.Builder reply, Reads reads, List<Subject> subjects, boolean mayBlock) {
        for (Subject subject : subjects) {
            SubjectPart part = gateways.part(reads, subject, mayBlock);
            if (part == null) {
                return null;
            }
            reply.addParts(part);
        }
        return reply;
    }

    private CallReply.Builder receipt() {
        // Only for its checks: a node that lacks the user lacks the user's receipts.
        reads();
        CallReply.Builder reply = CallReply.newBuilder();
        ReceiptKey key =
                new ReceiptKey(call.getReceipt().getKeyHigh(), call.getReceipt().getKeyLow());
        backend.receipts()
                .find(call.getReceipt().getUser(), key)
                .ifPresent(found -> reply.setReceipt(ReceiptEntries.entry(found)));
        return reply;
    }

    private CallReply.Builder learn() {
        try {
            backend.cell().learn(CellFrames.map(call.getLearn()));
            return CallReply.newBuilder();
        } catch (IllegalArgumentException e) {
            throw new ProblemException(ProblemType.CONFLICT, e.getMessage());
        }
    }

    private void follow() {
        if (call.getFollow().getTopicsList().stream().anyMatch(Followed::getWanted)) {
            // Only for its checks. A gateway can always end what it follows.
            reads();
        }
        link.follow(range(), call.getFollow());
        send(CallReply.newBuilder());
    }

    @Override
    public Client chargedTo() {
        return Forwarding.clientOf(call.getRequest());
    }

    @Override
    public Executor executor() {
        return link.loop();
    }

    /** Adds the part that a write has changed. The write is done, so its reply leaves without it if it must. */
    @Override
    public void reply(CallReply.Builder reply) {
        // If the cell has divided during the read, a page of an export lacks the other half.
        if (call.getRequest().getRead().getMethod().equals("GET") && !hasRangeOfRequest()) {
            refuse(misdirected());
            return;
        }
        Optional<Reads> reads = backend.cell().reads(range());
        if (reads.isEmpty() || !(call.hasTap() || call.hasWrite())) {
            send(reply);
            return;
        }
        List<Subject> written = List.of(
                call.hasTap()
                        ? Subject.post(call.getTap().getTap().getPost())
                        : CellFrames.key(call.getWrite().getKey()).subject());
        if (!sendWithParts(reply, reads.get(), written, false)
                && !services.pool().offer(chargedTo(), () -> sendWithParts(reply, reads.get(), written, true))) {
            send(reply);
        }
    }

    /** Returns false if that needs the disk, and sends nothing then. */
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
    public void refuse(ProblemException problem) {
        send(CallReply.newBuilder().setProblem(problem.toForward()));
    }

    private void send(CallReply.Builder reply) {
        CallReply complete = reply.setId(call.getId()).build();
        link.reserve(complete.getSerializedSize())
                .ifPresentOrElse(rejection -> refuse(ProblemException.of(rejection)), () -> link.send(complete));
    }

    private Fence fence() {
        return Fence.above(new HybridTimestamp(call.getAfter()));
    }

    private UserRange range() {
        return new UserRange(call.getFrom(), call.getTo());
    }

    private static CallReply.Builder members(Reads reads, MembersCall call) {
        Subject subject = CellFrames.subject(call.getSubject());
        int max = Math.min(ROWS_MAX, Math.max(1, call.getMax()));
        CallReply.Builder reply = CallReply.newBuilder();
        for (PresentMember found : call.getBackwards()
                ? reads.membersBefore(subject, call.getAfter(), max)
                : reads.members(subject, call.getAfter(), max)) {
            reply.addMembers(found.member()).addRegisters(CellFrames.bytes(found.register()));
        }
        return reply;
    }

    private static CallReply.Builder rows(Reads reads, RowsCall call) {
        Optional<MemberRow> after =
                call.hasAfter() ? Optional.of(CellFrames.row(call.getMember(), call.getAfter())) : Optional.empty();
        CallReply.Builder reply = CallReply.newBuilder();
        reads.rowsOf(call.getMember(), call.getRelation(), after, Math.min(ROWS_MAX, Math.max(1, call.getMax())))
                .forEach(row -> reply.addRows(CellFrames.row(row)));
        return reply;
    }
}
