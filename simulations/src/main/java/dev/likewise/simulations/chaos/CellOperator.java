package dev.likewise.simulations.chaos;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.Recorder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Splits cells as {@code docs/how-to/operate/split-a-cell.md} describes while faults are injected, and audits them after
 * the run. It leaves the other half in each node's {@code peer} setting, so the nodes must keep rejecting those links.
 */
final class CellOperator {
    /** Lets the clients write some data for the new nodes to copy. */
    private static final long PAUSE_MILLIS = 2_000;

    private static final Duration ATTEMPT = Duration.ofSeconds(4);
    private static final Duration POLL = Duration.ofMillis(250);

    /** Short, because a frozen node would delay the observation of the others. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration AUDIT_TIMEOUT = Duration.ofMinutes(1);

    private final ProcessCluster cluster;
    private final Recorder recorder;
    private final Http http;
    private final Lock nodeFaultLock = new ReentrantLock();
    private final Lock linkFaultLock;
    private final Consumer<String> progress;

    /** What the current split is waiting for, which is reported if it never ends. */
    private volatile String waitsFor = "";

    /**
     * @param linkFaultLock prevents link faults while it is held
     * @param progress receives a line for each step of a split
     */
    CellOperator(ProcessCluster cluster, Recorder recorder, Http http, Lock linkFaultLock, Consumer<String> progress) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.http = http;
        this.linkFaultLock = linkFaultLock;
        this.progress = progress;
    }

    /** Returns the lock that must be held during each node fault. */
    Lock nodeFaultLock() {
        return nodeFaultLock;
    }

    /** Performs one split after the other. After the signal it completes the current one, but begins no other. */
    Void run(StopSignal stop, SplittableRandom random) throws InterruptedException {
        List<String> cells = ProcessCluster.CELLS;
        for (int next = 1; next < cells.size() && !stop.pause(PAUSE_MILLIS); next++) {
            split(cells.get(random.nextInt(next)), cells.get(next), random);
        }
        return null;
    }

    /** Waits for the task of {@link #run} once the faults have ended, and records an anomaly unless it succeeds. */
    void finish(Future<Void> running, Duration timeout) throws InterruptedException {
        try {
            running.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            running.cancel(true);
            recorder.add(new HistoryEvent.Anomaly(
                    "a split has not ended " + timeout.toSeconds() + " s after the last fault: " + waitsFor,
                    recorder.now()));
        } catch (ExecutionException e) {
            recorder.add(new HistoryEvent.Anomaly("split: " + e.getCause(), recorder.now()));
        }
    }

    private void split(String from, String into, SplittableRandom random) throws InterruptedException {
        List<ProcessSite> old = cluster.cell(from);
        List<ProcessSite> both =
                Stream.concat(old.stream(), cluster.cell(into).stream()).toList();
        waitsFor = "the nodes of cell " + into + " are joining cell " + from;
        progress.accept(waitsFor);
        cluster.startCell(into, old);
        // A request whose response was lost may have succeeded, and its repetition is rejected once the split has
        // ended.
        retry(() -> request(Site.any(old, random), into) || hasCutOver(both, into));
        progress.accept("cell " + from + " is splitting into " + into);
        waitsFor = "cell " + into + " has not cut over";
        retry(() -> hasCutOver(both, into));
        recorder.add(new HistoryEvent.CutOver(from, into, recorder.now()));
        progress.accept("cell " + into + " has cut over");
        cluster.addToGateways(into);
        retry(() -> both.stream().allMatch(node -> hasEnded(node, into)));
        recorder.add(new HistoryEvent.SplitEnded(into, recorder.now()));
        progress.accept("the split into " + into + " has ended");
    }

    /**
     * Repeats a step until it succeeds, or until {@link #finish} interrupts it. A split advances only while all members
     * are connected, which continuous faults would prevent until the run is over. The faults therefore pause for
     * increasing periods. A fault that was due meanwhile begins immediately after the step, such as the cutover.
     */
    private void retry(Callable<Boolean> step) throws InterruptedException {
        for (Duration calm = ATTEMPT; !succeedsWithin(ATTEMPT, step); calm = calm.plus(ATTEMPT)) {
            nodeFaultLock.lockInterruptibly();
            try {
                linkFaultLock.lockInterruptibly();
                try {
                    if (succeedsWithin(calm, step)) {
                        return;
                    }
                } finally {
                    linkFaultLock.unlock();
                }
            } finally {
                nodeFaultLock.unlock();
            }
        }
    }

    private static boolean succeedsWithin(Duration timeout, Callable<Boolean> step) {
        try {
            await().atMost(timeout)
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollInterval(POLL)
                    .until(step);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    private boolean request(ProcessSite node, String into) throws InterruptedException {
        String urls = cluster.cell(into).stream()
                .map(site -> '"' + site.adminUrl() + '"')
                .collect(Collectors.joining(","));
        try {
            http.call(
                    "POST",
                    node.adminUrl() + "/v1/admin/cells:split",
                    "{\"into\":\"" + into + "\",\"urls\":[" + urls + "]}");
            return true;
        } catch (IOException e) {
            waitsFor = "the request to " + node.name() + " failed: " + e;
            return false;
        }
    }

    private boolean hasCutOver(List<ProcessSite> nodes, String into) {
        return nodes.stream().flatMap(node -> cellStatus(node).stream()).anyMatch(status -> isCommitted(status, into));
    }

    private boolean hasEnded(ProcessSite node, String into) {
        waitsFor = node.name() + " has not finished the split into " + into;
        return cellStatus(node)
                .filter(status -> isCommitted(status, into)
                        && !status.required("splitting").asBoolean())
                .isPresent();
    }

    private Optional<JsonNode> cellStatus(ProcessSite node) {
        return http.getAsync(node.adminUrl() + "/v1/admin/cells", POLL_TIMEOUT).join();
    }

    private static boolean isCommitted(JsonNode status, String cell) {
        return status.path("cells")
                .valueStream()
                .anyMatch(entry -> entry.path("name").asText().equals(cell)
                        && entry.path("stage").asText().equals("committed"));
    }

    /** Audits the whole store of each node. The cells must have converged, so that no delta explains a difference. */
    void audit() throws InterruptedException {
        for (ProcessSite node : cluster.nodes()) {
            try {
                String id = http.call("POST", node.adminUrl() + "/v1/admin/audit", "{}")
                        .path("id")
                        .asText();
                JsonNode report = await().atMost(AUDIT_TIMEOUT)
                        .until(
                                () -> http.get(node.adminUrl() + "/v1/admin/audits/" + id),
                                found -> found.filter(json ->
                                                !json.path("state").asText().equals("running"))
                                        .isPresent())
                        .orElseThrow();
                JsonNode totals = report.required("totals");
                long findings = totals.required("drift").asLong()
                        + totals.required("in_flight").asLong();
                recorder.add(new HistoryEvent.Audited(
                        node.name(), report.path("state").asText(), findings));
            } catch (IOException | ConditionTimeoutException e) {
                recorder.add(new HistoryEvent.Audited(node.name(), e.toString(), 0));
            }
        }
    }
}
