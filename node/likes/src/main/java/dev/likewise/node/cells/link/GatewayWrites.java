package dev.likewise.node.cells.link;

import dev.likewise.node.api.Requester;
import dev.likewise.replication.proto.CallReply;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.WriteCall;
import dev.likewise.replication.replica.Fence;

/** Executes the writes that gateways send to this node. The gateway has already admitted them. Never blocks. */
public interface GatewayWrites {
    /** Executes a tap as if a client had sent it to this node. */
    void tap(ForwardFrame call, Fence fence, ReplyChannel gateway);

    /** Submits a write directly to the engine, and replies with the engine's result. */
    void write(WriteCall call, Fence fence, ReplyChannel gateway);

    /** A gateway that is waiting for the reply to one call. */
    interface ReplyChannel extends Requester {
        void reply(CallReply.Builder reply);
    }
}
