package dev.likewise.client;

import dev.likewise.client.Admin.Cell;
import dev.likewise.client.Admin.Cells;
import dev.likewise.client.Admin.ErasureState;
import dev.likewise.client.Admin.ErasureTraces;
import dev.likewise.client.Admin.Range;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * One call of {@link AdminClient#erase}, which blocks one of the client's threads. It calls a node of every cell, because
 * the likers of a post and the followers of a user are in all of them. Each request names the range that its node had at
 * the start, so that a split cannot hide users from it.
 */
final class Erasure {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private record Target(URI url, String replica, Cells map) {}

    record Progress(List<ErasureTraces> erasures, List<String> waitingFor) {}

    private final AdminClient admin;
    private final List<String> users;
    private final List<String> posts;
    private final CompletableFuture<List<String>> result = new CompletableFuture<>();
    private boolean hasBegun;

    Erasure(AdminClient admin, List<String> users, List<String> posts) {
        this.admin = admin;
        this.users = users.stream().map(id -> Request.checkId("user", id)).toList();
        this.posts = posts.stream().map(id -> Request.checkId("post", id)).toList();
    }

    CompletableFuture<List<String>> start() {
        CompletableFuture.supplyAsync(this::run, admin.http.executor).whenComplete((proofs, thrown) -> {
            Throwable cause = Http.cause(thrown);
            if (cause == null) {
                result.complete(proofs);
            } else if (!hasBegun && cause instanceof LikewiseException) {
                result.completeExceptionally(cause);
            } else {
                result.completeExceptionally(new OutcomeUnknownException(
                        "the erasure is not confirmed, so repeat it: " + cause.getMessage(), cause));
            }
        });
        return result;
    }

    private List<String> run() {
        List<Target> targets = discover();
        long startNanos = System.nanoTime();
        List<ErasureTraces> accepted = List.of();
        for (Target target : targets) {
            accepted = submit(target, false).erasures();
            hasBegun = true;
        }
        targets.forEach(target -> awaitRemoval(target, startNanos));
        return accepted.stream().map(ErasureTraces::proof).toList();
    }

    /** Follows the map of every node that it finds, because at first only a cell's own nodes know of its split. */
    private List<Target> discover() {
        List<Target> found = new ArrayList<>(List.of(describe(admin.url)));
        Set<Long> asked = new HashSet<>();
        for (int i = 0; i < found.size(); i++) {
            for (Cell cell : found.get(i).map.cells()) {
                if (!cell.stage().equals("announced")
                        && found.stream().noneMatch(known -> known.map.range().from() == cell.from())
                        && asked.add(cell.from())) {
                    found.add(nodeOf(cell));
                }
            }
        }
        found.removeIf(target -> target.map.range().from() == target.map.range().to());
        found.sort(Comparator.comparingLong(target -> target.map.range().from()));
        long covered = 0;
        for (Target target : found) {
            covered = target.map.range().from() == covered ? target.map.range().to() : -1;
        }
        if (covered != Range.END) {
            throw unavailable("the cells disagree about their ranges; try again after the split");
        }
        return found;
    }

    private Target nodeOf(Cell cell) {
        List<String> failures = new ArrayList<>();
        for (String url : cell.urls()) {
            try {
                Target target = describe(Endpoint.parse(url)
                        .filter(parsed -> Router.isAcceptable(parsed, List.of(admin.url)))
                        .orElseThrow(() -> unavailable(url + " is not a safe address for the token")));
                if (target.map.version() > 0 && target.map.cell().equals(cell.name())) {
                    return target;
                }
                failures.add(url + " is not in that cell");
            } catch (UnavailableException e) {
                failures.add(e.getMessage());
            }
        }
        throw unavailable("an erasure needs all cells, so start a node of cell " + cell.name() + ": " + failures);
    }

    private Target describe(URI url) {
        Cells map = call(url, AdminClient.get("cells"), Cells.class);
        if (!map.outdated().isEmpty()) {
            throw unavailable(url + ": " + map.outdated());
        }
        return new Target(url, replicaAt(url), map);
    }

    private String replicaAt(URI url) {
        return call(url, AdminClient.get("status"), Admin.NodeStatus.class).replica();
    }

    private Progress submit(Target target, boolean dryRun) {
        Range range = target.map.range();
        Map<String, Object> body = Map.of(
                "users", users, "posts", posts, "range_from", range.from(), "range_to", range.to(), "dry_run", dryRun);
        try {
            return call(target.url, AdminClient.post("erasures", body), Progress.class);
        } catch (RefusedException e) {
            // A node checks its range again after it has stored the request.
            hasBegun |= e.problem().type().equals("misdirected");
            throw e;
        }
    }

    private void awaitRemoval(Target target, long startNanos) {
        Progress progress = submit(target, true);
        while (progress.erasures.stream().anyMatch(one -> one.state() == ErasureState.OPEN)) {
            if (System.nanoTime() - startNanos > admin.timeout.toNanos()) {
                throw unavailable(target.replica + " is still waiting for " + progress.waitingFor);
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            progress = submit(target, true);
        }
        // A replacement may have only the proof of an earlier erasure of the same id.
        if (progress.erasures.stream().anyMatch(one -> one.state() == ErasureState.UNKNOWN)
                || !replicaAt(target.url).equals(target.replica)) {
            throw unavailable(target.replica + " was replaced, and may have lost the request");
        }
    }

    private <T> T call(URI url, Request request, Class<T> type) {
        if (result.isDone()) {
            throw new CancellationException();
        }
        return Transport.await(admin.send(url, request, type));
    }

    private static UnavailableException unavailable(String message) {
        return new UnavailableException(message, null, null);
    }
}
