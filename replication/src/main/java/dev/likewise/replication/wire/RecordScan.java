package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.LogRecord;
import dev.likewise.replication.proto.Records;
import dev.likewise.replication.store.StoredRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads single fields of log records and skips the rest, which is much cheaper than {@link RecordReader}. The count
 * lane scans long logs this way, and metrics count registers. The static methods are thread-safe.
 */
public final class RecordScan {
    private static final int MEMBER_TAG =
            LogRecord.EDGE_MEMBERS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private final List<String> ids = new ArrayList<>();
    private final List<Integer> relations = new ArrayList<>();
    private final List<Integer> rows = new ArrayList<>();
    private int columns;

    private RecordScan() {}

    /**
     * The subjects for which a record changes its origin's column.
     *
     * @throws IllegalArgumentException if the record cannot be read; the message says why
     */
    public static Set<Subject> movedSubjects(StoredRecord stored) {
        try {
            byte[] bytes = stored.bytes();
            RecordScan found = new RecordScan();
            found.read(CodedInputStream.newInstance(bytes, Long.BYTES, bytes.length - Long.BYTES));
            return found.subjects();
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("record " + stored + ": " + e.getMessage(), e);
        }
    }

    private void read(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case LogRecord.SUBJECT_IDS_FIELD_NUMBER -> ids.add(in.readStringRequireUtf8());
                case LogRecord.SUBJECT_RELATIONS_FIELD_NUMBER -> readCells(in, relations);
                case LogRecord.COLUMN_SUBJECTS_FIELD_NUMBER -> readCells(in, rows);
                case LogRecord.COLUMN_POSITIVES_FIELD_NUMBER -> columns += countCells(in);
                default -> in.skipField(tag);
            }
        }
    }

    /** Reads a list of numbers. The builder writes such lists packed. */
    private static void readCells(CodedInputStream in, List<Integer> cells) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        while (!in.isAtEnd()) {
            cells.add(in.readUInt32());
        }
        in.popLimit(outer);
    }

    private static int countCells(CodedInputStream in) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        int cells = 0;
        for (; !in.isAtEnd(); cells++) {
            in.readUInt64();
        }
        in.popLimit(outer);
        return cells;
    }

    private Set<Subject> subjects() {
        List<Subject> named = Columnar.subjects(ids, relations);
        Set<Subject> moved = new LinkedHashSet<>();
        for (int i = 0; i < columns; i++) {
            moved.add(named.get(Columnar.cell(rows, i)));
        }
        return moved;
    }

    /** Counts the registers in all records of a frame. A malformed record counts up to its error. */
    public static int countRegisters(Records frame) {
        int registers = 0;
        for (ByteString stored : frame.getRecordsList()) {
            registers += stored.size() < Long.BYTES ? 0 : countRegisters(stored.substring(Long.BYTES));
        }
        return registers;
    }

    private static int countRegisters(ByteString logRecord) {
        int registers = 0;
        try {
            CodedInputStream in = logRecord.newCodedInput();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                registers += tag == MEMBER_TAG ? 1 : 0;
                if (!in.skipField(tag)) {
                    break;
                }
            }
        } catch (IOException e) {
            // The replica reports the error when it applies the record.
            return registers;
        }
        return registers;
    }
}
