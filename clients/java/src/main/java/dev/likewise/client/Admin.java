package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The values of {@link AdminClient}. Sentences in them are meant for people, and may change. */
public final class Admin {
    private Admin() {}

    /**
     * The state of one node.
     *
     * @param reasons why it is not ready
     * @param asOf it has the writes of all regions up to this time
     * @param behind the regions whose writes are late
     * @param durability what a write can expect now
     */
    public record NodeStatus(
            String cluster,
            Optional<String> cell,
            String region,
            String node,
            String replica,
            String version,
            Instant startedAt,
            boolean ready,
            List<String> reasons,
            List<String> warnings,
            Instant asOf,
            List<String> behind,
            Durability durability) {
        /** Copies the lists. */
        public NodeStatus {
            reasons = List.copyOf(reasons);
            warnings = List.copyOf(warnings);
            behind = List.copyOf(behind);
        }
    }

    /** One node's assessment of its cluster, with the most severe issue first. */
    public record Health(Level level, Danger danger, String headline, List<Issue> issues) {
        /** Copies the list. */
        public Health {
            issues = List.copyOf(issues);
        }
    }

    /**
     * A health issue.
     *
     * @param alert the name of the Prometheus alert; empty if there is none
     */
    public record Issue(String alert, Level level, List<String> nodes, String summary, String detail, String advice) {
        /** Copies the list. */
        public Issue {
            nodes = List.copyOf(nodes);
        }
    }

    /** The severity of a health issue. */
    public enum Level {
        HEALTHY,
        WARNING,
        CRITICAL
    }

    /** Whether data is safe, is in an unknown state, could be lost with one more failure, or is wrong. */
    public enum Danger {
        SAFE,
        UNKNOWN,
        AT_RISK,
        DAMAGED
    }

    /**
     * A cluster member.
     *
     * @param replica the id of the node's copy of the data, which changes when its disk is replaced
     * @param http the URLs of its public port
     */
    public record Member(String replica, String region, String node, List<String> http, boolean retired) {
        /** Copies the list. */
        public Member {
            http = List.copyOf(http);
        }
    }

    /**
     * A link to another node, with its replication lag.
     *
     * @param replica the peer's id, or its address while that is unknown
     * @param reason why the link is not up
     */
    public record Peer(
            String replica,
            String region,
            String address,
            LinkState state,
            String reason,
            long lagDeltas,
            double lagSeconds) {}

    /** The state of a link. */
    public enum LinkState {
        UP,
        DOWN,
        REFUSED
    }

    /**
     * A node's cell, and the cell map.
     *
     * @param range the users whose writes the node accepts
     * @param cells empty if the cluster is not a cell
     * @param outdated why gateways do not use the node's copy of the cell's data; empty if they do
     */
    public record Cells(String cell, Range range, boolean splitting, long version, List<Cell> cells, String outdated) {
        /** Copies the list. */
        public Cells {
            cells = List.copyOf(cells);
        }
    }

    /**
     * An entry of the cell map.
     *
     * @param from the start of its range
     * @param urls the admin ports of its nodes
     * @param stage {@code announced} if it has no users; otherwise {@code proposed}, {@code aborting} or {@code committed}
     */
    public record Cell(String name, long from, List<String> urls, String stage) {
        /** Copies the list. */
        public Cell {
            urls = List.copyOf(urls);
        }
    }

    /** The users whose ids hash to a position from {@code from} up to, but excluding, {@code to}. */
    public record Range(long from, long to) {
        /** The end of the last range. */
        public static final long END = 1L << 32;
    }

    /**
     * The result of searching a node for erased ids.
     *
     * @param quarantined the number of quarantined stores on the node, which are neither erased nor searched
     * @param scrubBy when removed rows will have left the store's files
     */
    public record ErasureAudit(List<ErasureTraces> erasures, int quarantined, Instant scrubBy) {
        /** Copies the list. */
        public ErasureAudit {
            erasures = List.copyOf(erasures);
        }
    }

    /** What a node still stores of an erased id. */
    public record ErasureTraces(String proof, ErasureState state, long likes, long rows) {}

    /** The stages of an erasure, which {@code docs/how-to/operate/erasure.md} explains. */
    public enum ErasureState {
        UNKNOWN,
        OPEN,
        REMOVED,
        IN_FILES,
        GONE
    }

    /**
     * A retired replica.
     *
     * @param safe whether the retirement would survive the loss of this node's disk
     */
    public record Retirement(String replica, boolean safe) {}

    /**
     * A durable backup.
     *
     * @param path its directory on the node's machine
     */
    public record Backup(String replica, Instant at, long bytes, String path) {}

    /**
     * A check of counters against likes.
     *
     * @param detail why it has failed or stopped
     * @param drift the first 1,000 errors
     */
    public record Audit(String id, AuditState state, String detail, AuditTotals totals, List<Finding> drift) {
        /** Copies the list. */
        public Audit {
            drift = List.copyOf(drift);
        }
    }

    /** How many errors an audit has found and repaired, including those that it does not list. */
    public record AuditTotals(long drift, long repaired) {}

    /** The state of an audit. */
    public enum AuditState {
        RUNNING,
        DONE,
        FAILED,
        STOPPED
    }

    /**
     * An error that an audit has found.
     *
     * @param kind such as {@code own_entry}; {@code docs/openapi.yaml} lists all
     * @param of what is counted, such as {@code visible comments}; empty for likes
     * @param user the user whose list has a wrong row
     * @param replica the owner of a wrong counter entry
     */
    public record Finding(
            String kind,
            Optional<String> post,
            Optional<String> of,
            Optional<String> user,
            Optional<String> replica,
            long expected,
            long found,
            boolean repaired,
            String detail) {}

    /**
     * A comment that awaits moderation.
     *
     * @param version identifies its present text
     * @param reportedTexts earlier texts that were reported
     */
    public record Review(
            Comment comment, String version, long reports, List<String> reasons, List<String> reportedTexts) {
        /** Copies the lists. */
        public Review {
            reasons = List.copyOf(reasons);
            reportedTexts = List.copyOf(reportedTexts);
        }

        static Review of(JsonNode json) {
            return new Review(
                    Json.read(json, Comment.class),
                    json.path("version").asText(),
                    json.path("reports").asLong(),
                    Json.list(json.path("reasons"), String.class),
                    Json.list(json.path("reported_texts"), String.class));
        }
    }

    /**
     * The progress of a split.
     *
     * @param step {@code none}, {@code handing-over}, {@code dropping}, {@code ending} or {@code aborting}
     * @param idleSeconds how long no member has made progress
     */
    public record Split(String step, String from, String into, List<String> waitsFor, long idleSeconds) {
        /** Copies the list. */
        public Split {
            waitsFor = List.copyOf(waitsFor);
        }
    }

    /**
     * A fault in both directions of a link.
     *
     * @param loss the probability of packet loss, from 0 to 1
     */
    public record LinkFault(boolean partitioned, Duration delay, double loss) {
        /** A network partition. */
        public static final LinkFault PARTITION = new LinkFault(true, Duration.ZERO, 0);

        Map<String, Object> toJson() {
            return Map.of("state", partitioned ? "partitioned" : "open", "delay_ms", delay.toMillis(), "loss", loss);
        }
    }
}
