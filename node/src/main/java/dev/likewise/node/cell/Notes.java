package dev.likewise.node.cell;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.ShardView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What the members have noted about a division, as one node sees it at one moment. Each member has one register for its
 * note, and no other node writes it.
 *
 * <p>A note <i>counts</i> here if this node has all that its writer had written, and if both know the same: the same
 * active members, and the same records of the retired ones. So when a member joins or is retired, all notes are void,
 * and the members take their steps again. No node has to decide for the others (ADR 0038).
 */
final class Notes {
    private static final Subject SUBJECT = new Subject(Relation.CELLS, "notes");

    /** What a member says of itself. The names are stored. */
    enum Step {
        /** A node of a new cell has joined. No division runs yet. */
        JOINED,
        /** It writes no register of the other half any more. After the cut: it knows of the cut. */
        FENCED,
        /** It has no register of the other half any more. */
        DROPPED,
        /** It has all that the members had written at their step before. */
        READY,
        /** It will not cut, because an operator gives up. */
        STOPPED
    }

    /**
     * @param division the name of the division, and the version of its entry in the map
     * @param basis a hash of what the writer knew of the members
     * @param scanned how many registers its dropping has read
     * @param ends the last record of the writer's own log in each shard
     */
    record Note(String division, String basis, Step step, long scanned, List<Long> ends) {
        static final Note JOINED = new Note("", "", Step.JOINED, 0, List.of());

        Body body() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.writeUTF(division);
                out.writeUTF(basis);
                out.writeUTF(step.name());
                out.writeLong(scanned);
                out.writeShort(ends.size());
                for (long end : ends) {
                    out.writeLong(end);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return Body.of(Body.UNRANKED, bytes.toByteArray());
        }

        /** Empty if there is no note, or one that this version cannot read. The division then waits. */
        static Optional<Note> of(Body body) {
            try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(body.bytes()))) {
                String division = in.readUTF();
                String basis = in.readUTF();
                Step step = Step.valueOf(in.readUTF());
                long scanned = in.readLong();
                List<Long> ends = new ArrayList<>();
                for (int left = in.readShort(); left > 0; left--) {
                    ends.add(in.readLong());
                }
                return Optional.of(new Note(division, basis, step, scanned, ends));
            } catch (IOException | IllegalArgumentException e) {
                return Optional.empty();
            }
        }
    }

    private final String division;
    private final MemberTable members;
    private final List<ShardView> views;
    private final String basis;
    /** The active members' notes about this division, whether they count or not. */
    private final Map<ReplicaId, Note> notes = new TreeMap<>();

    /**
     * @param views the durable views of all shards
     * @param stored reads the body of a register
     */
    Notes(String division, MemberTable members, List<ShardView> views, Function<RegisterKey, Body> stored) {
        this.division = division;
        this.members = members;
        this.views = views;
        this.basis = basis(members, views);
        for (ReplicaId member : members.active()) {
            Note.of(stored.apply(keyOf(member)))
                    .filter(note -> note.division().equals(division))
                    .ifPresent(note -> notes.put(member, note));
        }
    }

    static RegisterKey keyOf(ReplicaId member) {
        return new RegisterKey(SUBJECT, member.toString());
    }

    /** A retired member writes no note, but another member may still have its last taps. */
    private static String basis(MemberTable members, List<ShardView> views) {
        StringBuilder known = new StringBuilder();
        members.active()
                .forEach(member -> known.append(member)
                        .append(' ')
                        .append(members.get(member).cell())
                        .append(' '));
        for (ReplicaId retired : members.retired()) {
            views.forEach(view -> known.append(view.applied().seq(retired)).append(' '));
        }
        views.forEach(view -> known.append(view.forks()));
        return UUID.nameUUIDFromBytes(known.toString().getBytes(UTF_8)).toString();
    }

    MemberTable members() {
        return members;
    }

    /** Notes count for each other only while this is the same. */
    String round() {
        return division + " " + basis;
    }

    /** A new note of this node. {@code now} are its views after all that the step has written. */
    Note next(ReplicaId self, Step step, long scanned, List<ShardView> now) {
        return new Note(
                division,
                basis,
                step,
                scanned,
                now.stream().map(view -> view.applied().seq(self)).toList());
    }

    /** The step of a member, if its note counts. */
    Optional<Step> stepOf(ReplicaId member) {
        return Optional.ofNullable(notes.get(member))
                .filter(note -> note.basis().equals(basis) && hasAllOf(member, note))
                .map(Note::step);
    }

    private boolean hasAllOf(ReplicaId member, Note note) {
        return note.ends().size() == views.size()
                && views.stream()
                        .allMatch(view ->
                                view.applied().seq(member) >= note.ends().get(view.shard()));
    }

    /** Whether any member gives up. This holds also for a void note, because a member never takes it back. */
    boolean anyStopped() {
        return notes.values().stream().anyMatch(note -> note.step() == Step.STOPPED);
    }

    /** Whether a member has come this far. One that has stopped comes nowhere else. */
    boolean hasReached(ReplicaId member, Step wanted) {
        return stepOf(member)
                .filter(step -> step == Step.STOPPED ? wanted == step : step.compareTo(wanted) >= 0)
                .isPresent();
    }

    /** One sentence for each member that has not come this far. */
    List<String> missing(Step wanted) {
        return members.active().stream()
                .filter(Predicate.not(member -> hasReached(member, wanted)))
                .map(member -> member + " " + why(member, wanted))
                .toList();
    }

    private String why(ReplicaId member, Step wanted) {
        Note note = notes.get(member);
        if (note == null) {
            return "has not answered yet";
        }
        if (!note.basis().equals(basis)) {
            return "has not confirmed the same members as this node yet";
        }
        if (!hasAllOf(member, note)) {
            return "has written records that this node lacks";
        }
        return switch (wanted) {
            case STOPPED -> "has not agreed to give up yet";
            case DROPPED -> "still has registers of the other half";
            default -> "still waits for another member";
        };
    }

    /** How many registers the dropping has read, at the member that has come furthest. */
    long scanned() {
        return notes.values().stream().mapToLong(Note::scanned).max().orElse(0);
    }

    /** Changes whenever a member writes a note. */
    int fingerprint() {
        return notes.hashCode();
    }
}
