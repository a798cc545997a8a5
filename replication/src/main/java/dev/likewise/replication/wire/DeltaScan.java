package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.likewise.replication.proto.Delta;
import dev.likewise.replication.proto.DeltasFrame;
import java.io.IOException;

/** Counts the registers in deltas for metrics, which is much cheaper than decoding them with {@link DeltaReader}. */
public final class DeltaScan {
    private static final int ELEMENT_TAG =
            Delta.REGISTER_ELEMENTS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private DeltaScan() {}

    /** Counts the registers in all deltas of a frame. A malformed delta is counted up to the error. */
    public static int countRegisters(DeltasFrame frame) {
        int registers = 0;
        for (ByteString stored : frame.getDeltasList()) {
            registers += stored.size() < Long.BYTES ? 0 : countRegisters(stored.substring(Long.BYTES));
        }
        return registers;
    }

    private static int countRegisters(ByteString logDelta) {
        int registers = 0;
        try {
            CodedInputStream in = logDelta.newCodedInput();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                registers += tag == ELEMENT_TAG ? 1 : 0;
                if (!in.skipField(tag)) {
                    break;
                }
            }
        } catch (IOException e) {
            // The replica reports the error when it applies the delta.
            return registers;
        }
        return registers;
    }
}
