package dev.likewise.replication.wire;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;

/** The columnar encoding of deltas and snapshot chunks: parallel lists, which are omitted if they are all zeros. */
final class Columnar {
    /** Flag of a row: the register is a tombstone. */
    static final int ABSENT = 1;

    /** Flag of a row: its credits are listed. Otherwise a like has +1 for its writer, and a tombstone has none. */
    static final int EXPLICIT_CREDITS = 2;

    /** Flag of a row: the next of the listed bodies belongs to it. */
    static final int BODY = 4;

    /** All flags that a row may have. */
    static final int FLAGS = ABSENT | EXPLICIT_CREDITS | BODY;

    private Columnar() {}

    static int flags(LwwRegister register) {
        Credits credits = register.credits();
        boolean plain = register.present() ? credits.isOnly(register.stamp().replica()) : credits.isEmpty();
        return (register.present() ? 0 : ABSENT)
                | (plain ? 0 : EXPLICIT_CREDITS)
                | (register.body().isNone() ? 0 : BODY);
    }

    /** Reads the listed bodies, in the order of their registers. */
    static Queue<Body> bodies(List<Long> ranks, List<ByteString> bytes) {
        requireLength("body_bytes", bytes.size(), ranks.size(), false);
        Queue<Body> bodies = new ArrayDeque<>(ranks.size());
        for (int i = 0; i < ranks.size(); i++) {
            bodies.add(Body.of(ranks.get(i), bytes.get(i).toByteArray()));
        }
        return bodies;
    }

    static boolean allZero(List<Integer> column) {
        for (int i = 0; i < column.size(); i++) {
            if (column.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns one value of a column. An omitted column reads as zeros. */
    static int valueAt(List<Integer> column, int i) {
        return column.isEmpty() ? 0 : column.get(i);
    }

    static void requireLength(String column, int length, int rows, boolean mayBeOmitted) {
        if (length != rows && !(mayBeOmitted && length == 0)) {
            throw new IllegalArgumentException(column + ": " + length + " values (expected: " + rows + ")");
        }
    }

    static void require(boolean valid, String fault) {
        if (!valid) {
            throw new IllegalArgumentException("a delta or chunk with " + fault);
        }
    }

    /** Builds the register of a row, and removes the entries that it uses from the two maps and the queue. */
    static LwwRegister register(
            RegisterKey key,
            int row,
            int flags,
            Stamp stamp,
            Map<Integer, Credits> explicit,
            Map<Integer, HybridTimestamp> since,
            Queue<Body> bodies) {
        boolean present = (flags & ABSENT) == 0;
        Credits credits = (flags & EXPLICIT_CREDITS) != 0
                ? explicit.remove(row)
                : present ? Credits.of(stamp.replica(), 1) : Credits.NONE;
        require(credits != null, "a register whose listed credits are missing");
        require(credits.sum() <= 1 || key.isBase(), "a user who counts more than once");
        Body body = (flags & BODY) == 0 ? Body.NONE : bodies.poll();
        require(body != null, "a register whose body is missing");
        return new LwwRegister(
                stamp, present, credits, Objects.requireNonNullElse(since.remove(row), stamp.time()), body);
    }

    /** Decodes the dictionary of subjects. */
    static List<Subject> subjects(List<String> ids, List<Integer> relations) {
        requireLength("subject_relations", relations.size(), ids.size(), true);
        List<Subject> subjects = new ArrayList<>(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            subjects.add(Subject.decode(1 + valueAt(relations, i), ids.get(i)));
        }
        return subjects;
    }

    /** Reads {@link LwwRegister#since} for the rows in which it differs from the stamp's time. */
    static NavigableMap<Integer, HybridTimestamp> since(List<Integer> registers, List<Long> times) {
        requireLength("since_times", times.size(), registers.size(), false);
        NavigableMap<Integer, HybridTimestamp> since = new TreeMap<>();
        for (int i = 0; i < registers.size(); i++) {
            require(
                    since.put(registers.get(i), new HybridTimestamp(times.get(i))) == null,
                    "two since times for one register");
        }
        return since;
    }

    /** Reads the listed credits, by row. */
    static NavigableMap<Integer, Credits> credits(
            List<Integer> registers, List<Integer> replicas, List<Integer> amounts, List<ReplicaId> names) {
        int n = registers.size();
        requireLength("credit_replicas", replicas.size(), n, false);
        requireLength("credit_amounts", amounts.size(), n, false);
        NavigableMap<Integer, Credits> credits = new TreeMap<>();
        for (int i = 0; i < n; i++) {
            int register = registers.get(i);
            ReplicaId replica = names.get(replicas.get(i));
            Credits before = credits.getOrDefault(register, Credits.NONE);
            require(before.of(replica) == 0 && amounts.get(i) != 0, "a credit given twice, or of zero");
            require(before.size() < DeltaBuilder.CREDITS_MAX, "more credits than a register may carry");
            credits.put(register, before.plus(replica, amounts.get(i)));
        }
        return credits;
    }
}
