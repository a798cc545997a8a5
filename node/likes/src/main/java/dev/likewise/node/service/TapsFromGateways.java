package dev.likewise.node.service;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.cells.link.ForwardedTaps;
import dev.likewise.node.cells.link.GatewayWrites;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Query;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.WriteCall;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.wire.CellFrames;

/** Executes the taps and writes that gateways send to this node. It is the counterpart of {@code RemoteTapExecutor}. */
record TapsFromGateways(Services services, LocalTapExecutor taps, Bans bans) implements GatewayWrites {
    @Override
    public void tap(ForwardFrame call, Fence fence, ReplyChannel gateway) {
        String user = Query.checkedInternalId("user", call.getUser());
        services.rates().countUser(user);
        taps.execute(
                ForwardedTaps.decode(user, call.getTap(), 0, fence),
                new GatewayCallback(call.getTap().getKeyName(), gateway));
    }

    @Override
    public void write(WriteCall call, Fence fence, ReplyChannel gateway) {
        TapRequest tap = ForwardedTaps.decode(CellFrames.key(call.getKey()), call.getTap(), 0, fence);
        if (!call.hasDate() && !call.getBarrier()) {
            bans.requireAllowed(tap);
        }
        services.writes()
                .submitBulk(pending(call, tap)
                        .replyTo(
                                gateway,
                                (result, durability) -> gateway.reply(CallReply.newBuilder()
                                        .setResultKind(result.kind().name())
                                        .addRegisters(CellFrames.bytes(result.register()))
                                        .addRegisters(CellFrames.bytes(result.before()))
                                        .setDurability(durability.toWire()))));
    }

    private PendingWrite pending(WriteCall call, TapRequest tap) {
        if (call.hasDate()) {
            return PendingWrite.of(new Input.BackdatedWrite(
                    tap.key(),
                    tap.like() ? 1 : 0,
                    new HybridTimestamp(call.getDate()),
                    Math.max(0, tap.reaction()),
                    Body.NONE));
        }
        PendingWrite write = call.getBarrier() ? PendingWrite.of(tap).asBarrier() : PendingWrite.of(tap);
        if (call.getAwaitsAllWrites()) {
            write.afterAllWrites();
        }
        return call.getRecorded() ? write.withIdempotencyRecord(result -> taps.idempotencyRecord(tap, result)) : write;
    }

    private record GatewayCallback(String keyName, ReplyChannel delegate) implements TapCallback, Requester.Delegating {
        @Override
        public void complete(TapResponse response) {
            delegate.reply(CallReply.newBuilder().setResponse(response.toForward()));
        }

        @Override
        public void reject(ServiceException problem) {
            delegate.reject(problem);
        }
    }
}
