package dev.likewise.node.api;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.json.JsonText.Omit;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The result of an audit, or its progress so far. Immutable. Its JSON is the answer of {@code /v1/admin/audits/{id}}.
 *
 * @param detail why the audit failed or stopped; else empty
 * @param background whether the node began this audit itself, on schedule
 * @param repair whether the audit repairs what it finds
 * @param posts which posts were audited; empty for all
 * @param finishedAt empty while the audit runs
 * @param shards the shards that were read completely, by number
 * @param drift confirmed errors, the first {@link #LISTED_MAX}
 * @param inFlight differences that records in flight can explain, the first {@link #LISTED_MAX}
 */
public record AuditReport(
        String id,
        State state,
        String detail,
        boolean background,
        boolean repair,
        List<String> posts,
        Instant startedAt,
        Optional<Instant> finishedAt,
        Progress progress,
        Totals totals,
        List<AuditedShard> shards,
        List<AuditFinding> drift,
        List<AuditFinding> inFlight) {
    /** How many findings each list keeps. */
    public static final int LISTED_MAX = 1_000;

    public AuditReport {
        posts = List.copyOf(posts);
        shards = List.copyOf(shards);
        drift = List.copyOf(drift);
        inFlight = List.copyOf(inFlight);
    }

    /** Whether the audit finished and found no error. */
    public boolean isClean() {
        return state == State.DONE && totals.drift() == 0;
    }

    /** The state of an audit. */
    public enum State {
        RUNNING,
        DONE,
        /** The audit could not continue. */
        FAILED,
        /** The node stopped, or another audit was requested. */
        STOPPED
    }

    /**
     * The progress of an audit.
     *
     * @param phase {@code registers}, {@code members}, {@code repair} or {@code done}
     * @param shardsDone shards that were read
     * @param shards shards to read
     * @param rows rows that were read: registers, subjects with columns, and rows of members' lists
     */
    public record Progress(String phase, int shardsDone, int shards, long rows) {}

    /**
     * A shard that was read from one snapshot of the store.
     *
     * @param vector the records that the snapshot had applied
     * @param subjects subjects that were read
     * @param registers registers that were read
     * @param baseLikes the sum of the base counts: likes that the counts include, but no list of likers
     */
    public record AuditedShard(
            int shard,
            VersionVector vector,
            long subjects,
            long registers,
            @Omit(when = "0") long baseLikes) {}

    /**
     * Numbers of findings, listed or not.
     *
     * @param driftPosts posts with an error
     * @param drift all errors
     * @param repaired errors that were repaired
     * @param inFlight differences that cannot be judged yet
     * @param memberRows rows of members' lists that were read
     * @param kinds errors by kind
     */
    public record Totals(
            long driftPosts,
            long drift,
            long repaired,
            long inFlight,
            long memberRows,
            Map<AuditFinding.Kind, Long> kinds) {
        public Totals {
            kinds = Collections.unmodifiableMap(new TreeMap<>(kinds));
        }

        /** Totals whose number of errors is the sum over all kinds. */
        public static Totals of(
                long driftPosts, Map<AuditFinding.Kind, Long> kinds, long repaired, long inFlight, long memberRows) {
            long drift = kinds.values().stream().mapToLong(Long::longValue).sum();
            return new Totals(driftPosts, drift, repaired, inFlight, memberRows, kinds);
        }
    }

    /**
     * One error, or one difference that may become an error.
     *
     * @param shard {@link #NO_SHARD} for an unreadable row that belongs to no shard
     * @param post empty where a key cannot be read. For replies and reports it is the comment. For a user's own rows it
     *     is the user's {@linkplain Erasure#receipt hash}
     * @param of what is counted, such as {@code visible comments}; empty for likes
     * @param user whose list has the wrong row; else empty
     * @param replica whose column is wrong, with {@code #kind} for a kind other than 0; else empty
     * @param expected the value that follows from the registers: a net count, or 1 or 0 for a row that must or must not
     *     exist
     * @param found the value in the store
     * @param repaired whether it was repaired, and the repair was checked
     * @param detail why it was not repaired, and what to do
     * @param vector the records that the shard had applied at that moment
     */
    public record AuditFinding(
            Kind kind,
            @Omit(when = "-1") int shard,
            Optional<Subject> post,
            @Omit String of,
            @Omit String user,
            @Omit Optional<ReplicaId> replica,
            long expected,
            long found,
            boolean repaired,
            String detail,
            VersionVector vector) {
        /** Rows of members' lists belong to no shard. */
        public static final int NO_SHARD = -1;

        /** What can be wrong. */
        public enum Kind {
            /** This replica's column is not the sum of its own credits. It must be at all times. */
            OWN_COLUMN,
            /** A retired replica's column, which this node derives, is not the sum of its credits. */
            DERIVED_COLUMN,
            /** Another replica's column is not the sum of its credits. It must be when nothing is in flight. */
            FOREIGN_COLUMN,
            /** The columns do not add up to the number of present registers. They must when nothing is in flight. */
            COUNT,
            /** A present register has no row in its member's list. */
            MEMBER_ROW_MISSING,
            /** A row in a member's list has no present register with the same time. */
            MEMBER_ROW_STRAY,
            /** A row cannot be decoded, or the store cannot read on. */
            UNREADABLE,
            /** The register of a comment holds no comment. */
            DAMAGED_COMMENT
        }

        /** This finding with another detail. */
        public AuditFinding with(String newDetail) {
            return new AuditFinding(kind, shard, post, of, user, replica, expected, found, repaired, newDetail, vector);
        }
    }
}
