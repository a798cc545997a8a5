package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.client.Admin.ErasureState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * The steps of {@link AdminClient#erase}, for a caller that shows a preview or the progress. It calls a node
 * of every cell, because the likers of a post and the followers of a user are in all of them. Each request names the
 * range that its node had at discovery, so that a split cannot hide users from it. Not thread-safe.
 *
 * @hidden public only for the {@code likewise} command
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
public final class Erasure {
    /** The syntax of an erasure proof. */
    public static final Pattern PROOF = Pattern.compile("(user|post)-[0-9a-f]{32}");

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int IDS_PER_REQUEST = 1_000;

    /** The state of one id, and how much of its data the nodes still have. */
    public record IdProgress(
            String proof,
            ErasureState state,
            long likes,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long comments,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long relations) {
        private IdProgress plus(IdProgress other) {
            return new IdProgress(
                    proof,
                    Collections.min(List.of(state, other.state)),
                    likes + other.likes,
                    comments + other.comments,
                    relations + other.relations);
        }
    }

    /**
     * The progress in all cells.
     *
     * @param erasures one for each id, in the given order, users first
     * @param waitingFor the members that have not confirmed the removals
     * @param unreachable the members to which there is no link
     * @param goneWithinMs how long logs, feeds and files retain the ids after the removal
     */
    public record Progress(
            List<IdProgress> erasures, List<String> waitingFor, List<String> unreachable, long goneWithinMs) {
        /** Returns whether every node has the removals on its disk. */
        public boolean hasEnded() {
            return erasures.stream().allMatch(one -> one.state == ErasureState.REMOVED);
        }

        /** Returns whether a node has neither a request nor a proof for one of the ids. */
        public boolean hasUnknown() {
            return erasures.stream().anyMatch(one -> one.state == ErasureState.UNKNOWN);
        }

        /** Returns the proof of each id, which is known even before the erasure. */
        public List<String> proofs() {
            return erasures.stream().map(IdProgress::proof).toList();
        }
    }

    private final CellNodes cells;
    private final List<String> users;
    private final List<String> posts;

    /** The last response from the node of each cell. */
    private final Map<CellNodes.Part, NodeResponse<Progress>> latest = new LinkedHashMap<>();

    private List<String> acceptedBy = List.of();
    private boolean hasBegun;

    /**
     * Prepares an erasure without calling a node.
     *
     * @throws IllegalArgumentException if there is no id
     */
    public Erasure(CellNodes cells, List<String> users, List<String> posts) {
        if (users.isEmpty() && posts.isEmpty()) {
            throw new IllegalArgumentException("users and posts: none (expected: at least one id)");
        }
        this.cells = cells;
        this.users = users.stream().map(id -> Request.checkId("user", id)).toList();
        this.posts = posts.stream().map(id -> Request.checkId("post", id)).toList();
    }

    /** Returns the progress or, before {@link #begin}, what would be removed. It changes nothing. */
    public Progress progress() {
        return submit(true);
    }

    /** Stores the requests durably, after which the nodes remove the data in the background. */
    public void begin() {
        submit(false);
        acceptedBy = replicas();
    }

    /**
     * Describes the nodes that have responded, such as {@code cluster prod, cell a, node us/us-1 at http://us-1:7080}.
     */
    public List<String> targets() {
        List<String> targets = new ArrayList<>();
        latest.forEach((part, response) -> targets.add("cluster "
                + response.body().path("cluster").asText()
                + (part.cell().isEmpty() ? "" : ", cell " + part.cell())
                + ", node " + response.label() + " at " + response.url()));
        return targets;
    }

    /** Returns whether a node may have lost its request with its disk. Check this after the last poll. */
    public boolean mayBeLost(Progress last) {
        // A replacement may have only the proof of an earlier erasure of the same id.
        return last.hasUnknown() || !replicas().equals(acceptedBy);
    }

    /** Runs all steps, and returns the proofs. */
    List<String> complete(Duration timeout) {
        try {
            begin();
            return awaitRemoval(timeout).proofs();
        } catch (LikewiseException e) {
            // A node checks its range again after it has stored the request.
            if (hasBegun
                    || (e instanceof RejectedException rejected
                            && rejected.problem().type().equals("misdirected"))) {
                throw new OutcomeUnknownException("the erasure is not confirmed, so repeat it: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    private Progress awaitRemoval(Duration timeout) {
        long startNanos = System.nanoTime();
        Progress progress = progress();
        while (!progress.hasEnded() && !progress.hasUnknown()) {
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new UnavailableException("it is still waiting for " + progress.waitingFor, null, null);
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            progress = progress();
        }
        if (mayBeLost(progress)) {
            throw new UnavailableException("a node was replaced, and may have lost the request", null, null);
        }
        return progress;
    }

    private List<String> replicas() {
        return latest.values().stream()
                .map(response -> response.body().path("replica").asText())
                .toList();
    }

    private Progress submit(boolean dryRun) {
        List<Progress> responses = new ArrayList<>();
        for (CellNodes.Part cell : cells.parts()) {
            Request.chunks(users, IDS_PER_REQUEST).forEach(ids -> responses.add(submit(cell, "users", ids, dryRun)));
            Request.chunks(posts, IDS_PER_REQUEST).forEach(ids -> responses.add(submit(cell, "posts", ids, dryRun)));
        }
        List<IdProgress> all =
                responses.stream().flatMap(one -> one.erasures.stream()).toList();
        List<IdProgress> sums =
                new ArrayList<>(all.subList(0, all.size() / cells.parts().size()));
        for (int i = sums.size(); i < all.size(); i++) {
            sums.set(i % sums.size(), sums.get(i % sums.size()).plus(all.get(i)));
        }
        return new Progress(
                sums,
                responses.stream()
                        .flatMap(one -> one.waitingFor.stream())
                        .distinct()
                        .toList(),
                responses.stream()
                        .flatMap(one -> one.unreachable.stream())
                        .distinct()
                        .toList(),
                responses.stream().mapToLong(Progress::goneWithinMs).max().orElseThrow());
    }

    private Progress submit(CellNodes.Part cell, String kind, List<String> ids, boolean dryRun) {
        Map<String, Object> body = Map.of(
                kind,
                ids,
                "range_from",
                cell.range().from(),
                "range_to",
                cell.range().to(),
                "dry_run",
                dryRun);
        NodeResponse<Progress> response = cell.node().port.call(AdminClient.post("erasures", body), Progress.class);
        latest.put(cell, response);
        hasBegun |= !dryRun;
        return response.value();
    }
}
