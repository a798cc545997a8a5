package dev.likewise.node.cells.link;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.Parts;
import dev.likewise.replication.proto.SubjectNames;
import dev.likewise.replication.wire.CellFrames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Converts the lists of subjects and parts in {@code cell.proto}. They are stored by column, because a feed page has
 * dozens of subjects in each cell, and a message for each of them would cost more than reading it.
 */
public final class PartFrames {
    private static final char ID_END = '\n';

    private PartFrames() {}

    public static SubjectNames names(List<Subject> subjects) {
        SubjectNames.Builder names = SubjectNames.newBuilder();
        StringBuilder ids = new StringBuilder();
        String previous = "";
        for (Subject subject : subjects) {
            names.addRelations(subject.relation().id());
            String id = subject.qualifiedId();
            ids.append(id.equals(previous) ? "" : id).append(ID_END);
            previous = id;
        }
        return names.setIds(ids.toString()).build();
    }

    /**
     * @throws IllegalArgumentException if a name is invalid
     */
    public static List<Subject> subjects(SubjectNames names) {
        String ids = names.getIds();
        List<Subject> subjects = new ArrayList<>(names.getRelationsCount());
        String id = null;
        int start = 0;
        for (int i = 0; i < names.getRelationsCount(); i++) {
            int end = ids.indexOf(ID_END, start);
            if (end < 0) {
                throw new IllegalArgumentException("subjects: fewer ids than relations (expected: the same number)");
            }
            if (id == null || end > start) {
                id = ids.substring(start, end);
            }
            subjects.add(Subject.decode(names.getRelations(i), id));
            start = end + 1;
        }
        if (start < ids.length()) {
            throw new IllegalArgumentException("subjects: more ids than relations (expected: the same number)");
        }
        return subjects;
    }

    /** Encodes parts. Counters and flags are separate sequences, each in the order of its subjects. */
    public static final class Encoder {
        private final Parts.Builder parts = Parts.newBuilder();
        private final Map<ReplicaId, Integer> replicas = new HashMap<>();

        public Encoder addCounter(PnVector entries) {
            parts.addCounters(entries.size());
            entries.forEach((replica, entry) -> parts.addCounters(indexOf(replica))
                    .addCounters(entry.positive())
                    .addCounters(entry.negative()));
            return this;
        }

        private int indexOf(ReplicaId replica) {
            Integer index = replicas.putIfAbsent(replica, replicas.size());
            if (index != null) {
                return index;
            }
            parts.addReplicas(replica.toString());
            return replicas.size() - 1;
        }

        public Encoder addFlag(LwwRegister flag) {
            parts.addFlags(CellFrames.bytes(flag));
            return this;
        }

        public Parts build(long number) {
            return parts.setNumber(number).build();
        }
    }

    /** Decodes parts in the order in which they were encoded. */
    public static final class Decoder {
        private final Parts parts;
        private final ReplicaId[] replicas;
        private int counterAt;
        private int flagAt;

        /**
         * @param parser behaves like {@link ReplicaId#parseEntry}
         */
        public Decoder(Parts parts, Function<String, ReplicaId> parser) {
            this.parts = parts;
            this.replicas = new ReplicaId[parts.getReplicasCount()];
            Arrays.setAll(replicas, i -> parser.apply(parts.getReplicas(i)));
        }

        public PnVector nextCounter() {
            int size = Math.toIntExact(nextNumber());
            if (size == 0) {
                return PnVector.EMPTY;
            }
            ReplicaId[] ids = new ReplicaId[size];
            CounterEntry[] entries = new CounterEntry[size];
            for (int i = 0; i < size; i++) {
                ids[i] = replicas[Math.toIntExact(nextNumber())];
                entries[i] = new CounterEntry(nextNumber(), nextNumber());
            }
            return PnVector.of(ids, entries);
        }

        private long nextNumber() {
            return parts.getCounters(counterAt++);
        }

        public LwwRegister nextFlag() {
            return CellFrames.register(parts.getFlags(flagAt++));
        }
    }
}
