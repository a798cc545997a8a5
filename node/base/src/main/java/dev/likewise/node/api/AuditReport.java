package dev.likewise.node.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The result of an audit, or its progress so far: the response of {@code /v1/admin/audits/{id}}.
 *
 * @param detail why the audit failed or was stopped; otherwise empty
 * @param background whether the node started this audit on its own schedule
 * @param acceptLoss see {@link Audits.Request}
 * @param posts the posts that were audited; empty for all
 * @param finishedAt empty while the audit is running
 * @param shards the shards that were read completely, in order
 * @param drift the first {@link #LISTED_MAX} confirmed errors
 * @param inFlight the first {@link #LISTED_MAX} differences that deltas in flight can explain
 */
public record AuditReport(
        String id,
        AuditState state,
        String detail,
        boolean background,
        boolean acceptLoss,
        List<String> posts,
        Instant startedAt,
        Optional<Instant> finishedAt,
        AuditProgress progress,
        Totals totals,
        List<AuditedShard> shards,
        List<AuditFinding> drift,
        List<AuditFinding> inFlight) {
    /** The maximum number of findings in each list. */
    public static final int LISTED_MAX = 1_000;

    public AuditReport {
        posts = List.copyOf(posts);
        shards = List.copyOf(shards);
        drift = List.copyOf(drift);
        inFlight = List.copyOf(inFlight);
    }

    /** Returns whether the audit finished without finding an error. */
    public boolean isClean() {
        return state == AuditState.DONE && totals.drift() == 0;
    }

    public enum AuditState {
        RUNNING,
        DONE,
        /** The audit could not continue. */
        FAILED,
        /** The node shut down, or another audit was requested. */
        STOPPED
    }

    /**
     * The progress of an audit.
     *
     * @param phase {@code registers}, {@code members}, {@code repair} or {@code done}
     * @param shardsDone the number of shards read so far
     * @param shards the number of shards to read
     * @param rows the number of registers, counters and element index rows read so far
     */
    public record AuditProgress(String phase, int shardsDone, int shards, long rows) {}

    /**
     * A shard that was read from a single snapshot of the store.
     *
     * @param vector the deltas that had been applied in the snapshot
     * @param subjects the number of subjects read
     * @param registers the number of registers read
     * @param baseLikes the sum of the base counts, which are included in counts but not in lists of likers
     */
    public record AuditedShard(
            int shard,
            VersionVector vector,
            long subjects,
            long registers,
            @JsonInclude(NON_DEFAULT) long baseLikes) {}

    /**
     * The numbers of findings, including those that are not listed.
     *
     * @param driftPosts posts with at least one error
     * @param drift all errors
     * @param repaired errors that were repaired
     * @param inFlight differences that cannot be classified yet
     * @param elementRows element index rows that were read
     * @param kinds errors by kind
     */
    public record Totals(
            long driftPosts,
            long drift,
            long repaired,
            long inFlight,
            long elementRows,
            Map<AuditFinding.FindingKind, Long> kinds) {
        public Totals {
            kinds = Collections.unmodifiableMap(new TreeMap<>(kinds));
        }

        /** Returns totals whose number of errors is the sum over all kinds. */
        public static Totals of(
                long driftPosts,
                Map<AuditFinding.FindingKind, Long> kinds,
                long repaired,
                long inFlight,
                long elementRows) {
            long drift = kinds.values().stream().mapToLong(Long::longValue).sum();
            return new Totals(driftPosts, drift, repaired, inFlight, elementRows, kinds);
        }
    }

    /**
     * An error, or a difference that may turn out to be one.
     *
     * @param shard {@link #NO_SHARD} for an unreadable row that belongs to no shard
     * @param post the post; the comment for replies and reports; the user's hash for a user's own rows; empty if the
     *     key is unreadable
     * @param of what is counted, such as {@code visible comments}; empty for likes
     * @param user the user whose index row is wrong; otherwise empty
     * @param replica the replica whose counter entry is wrong, with {@code #kind} for a kind other than 0; otherwise
     *     empty
     * @param expected the value that the registers imply: a net count, or 1 or 0 for a row that must or must not exist
     * @param found the value in the store
     * @param repaired whether it was repaired and the repair was verified
     * @param detail why it was not repaired, and what to do
     * @param vector the deltas that the shard had applied at the time
     */
    public record AuditFinding(
            FindingKind kind,
            int shard,
            Optional<Subject> post,
            @JsonInclude(NON_EMPTY) String of,
            @JsonInclude(NON_EMPTY) String user,
            @JsonInclude(NON_ABSENT) Optional<ReplicaId> replica,
            long expected,
            long found,
            boolean repaired,
            String detail,
            VersionVector vector) {
        /** The shard of element index rows, which belong to none. */
        public static final int NO_SHARD = -1;

        /** The invariant that is violated. */
        public enum FindingKind {
            /** This replica's counter entry differs from the sum of its credits, which it must always equal. */
            OWN_ENTRY,
            /** The derived counter entry of a retired replica differs from the sum of that replica's credits. */
            DERIVED_ENTRY,
            /**
             * Another replica's counter entry differs from the sum of its credits, which it must equal when no delta is
             * in flight.
             */
            FOREIGN_ENTRY,
            /**
             * The count differs from the number of present registers, which it must equal when no delta is in flight.
             */
            COUNT,
            /** A present register has no row in the element index. */
            ELEMENT_ROW_MISSING,
            /** A row in the element index has no present register with the same timestamp. */
            ELEMENT_ROW_STRAY,
            /** A row cannot be decoded, or the store cannot continue the scan. */
            UNREADABLE,
            /** The register of a comment does not contain a valid comment. */
            DAMAGED_COMMENT
        }

        @JsonProperty("shard")
        @JsonInclude(NON_ABSENT)
        OptionalInt shardIfAny() {
            return shard == NO_SHARD ? OptionalInt.empty() : OptionalInt.of(shard);
        }

        /** Returns a copy of this finding with a different detail. */
        public AuditFinding with(String newDetail) {
            return new AuditFinding(kind, shard, post, of, user, replica, expected, found, repaired, newDetail, vector);
        }
    }
}
