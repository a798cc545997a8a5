package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.IndexedHistory.Pair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The rules of {@link Check#FEED}. */
final class FeedChecks {
    private final IndexedHistory history;
    private final Verdict.Builder verdict;

    /** The users of each cell at the end of the run; empty if there was no split. */
    private final Map<String, Range> cells = new HashMap<>();

    /** The changes that a consumer has read between one start and the next. */
    private record Pass(HistoryEvent.Follow start, List<HistoryEvent.ChangeObserved> changes) {}

    /** A half-open range of user positions. */
    private record Range(double from, double to) {
        static final Range ALL = new Range(0, 1);
    }

    /** The writes of one origin and shard that belong to one cell. */
    private record Log(String originAndShard, Range cell) {}

    FeedChecks(IndexedHistory history, Verdict.Builder verdict) {
        this.history = history;
        this.verdict = verdict;
        for (HistoryEvent.CutOver split : history.all(HistoryEvent.CutOver.class)) {
            Range whole = cells.getOrDefault(split.from(), Range.ALL);
            double middle = (whole.from() + whole.to()) / 2;
            cells.put(split.from(), new Range(whole.from(), middle));
            cells.put(split.into(), new Range(middle, whole.to()));
        }
    }

    void check() {
        List<Pass> all = new ArrayList<>();
        Map<String, Pass> latest = new LinkedHashMap<>();
        for (HistoryEvent entry : history.all(HistoryEvent.class)) {
            if (entry instanceof HistoryEvent.Follow start) {
                Pass pass = new Pass(start, new ArrayList<>());
                all.add(pass);
                latest.put(start.follower(), pass);
            } else if (entry instanceof HistoryEvent.ChangeObserved change) {
                latest.get(change.follower()).changes().add(change);
            }
        }
        all.forEach(this::requireOnceAndInOrder);
        requireStableIds();
        for (Pass pass : latest.values()) {
            requireConverged(pass);
            if (!pass.start().exports()) {
                requireAcknowledgedTaps(pass);
            }
        }
        if (latest.values().stream().anyMatch(pass -> pass.start().exports())) {
            verdict.skip("a consumer exported again after a 410, so it may have skipped writes");
        }
    }

    /**
     * An id is {@code origin:shard.record.row}. Both halves of a split have the same logs, and a gateway reads each
     * half's users with a separate cursor, so writes are ordered only within a cell.
     */
    private void requireOnceAndInOrder(Pass pass) {
        Set<String> seen = new HashSet<>();
        Map<Log, long[]> lastOfLog = new HashMap<>();
        for (HistoryEvent.ChangeObserved change : pass.changes()) {
            String id = change.id();
            if (!id.isEmpty()) {
                verdict.require(seen.add(id), "%s read %s twice", change.follower(), id);
                int dot = id.indexOf('.', id.lastIndexOf(':'));
                long[] position = Arrays.stream(id.substring(dot + 1).split("\\.", -1))
                        .mapToLong(Long::parseLong)
                        .toArray();
                long[] last = lastOfLog.put(new Log(id.substring(0, dot), cellOf(change.userPosition())), position);
                verdict.require(
                        last == null || Arrays.compare(last, position) <= 0,
                        "%s read %s after a later write of that log",
                        change.follower(),
                        id);
            }
        }
    }

    private Range cellOf(double position) {
        return cells.values().stream()
                .filter(users -> users.from() <= position && position < users.to())
                .findFirst()
                .orElse(Range.ALL);
    }

    private void requireStableIds() {
        Map<String, String> versions = new HashMap<>();
        for (HistoryEvent.ChangeObserved change : history.all(HistoryEvent.ChangeObserved.class)) {
            if (!change.id().isEmpty()) {
                String first = versions.computeIfAbsent(change.id(), id -> change.version());
                verdict.require(
                        first.equals(change.version()),
                        "%s identifies two writes: %s, and %s at %s",
                        change.id(),
                        first,
                        change.version(),
                        change.node());
            }
        }
    }

    /** An absent register needs no change in the feed, because tombstones are settled and purged. */
    private void requireConverged(Pass pass) {
        Map<Pair, HistoryEvent.ChangeObserved> merged = merge(pass.changes());
        for (HistoryEvent.FinalRegister stored : history.all(HistoryEvent.FinalRegister.class)) {
            Pair pair = new Pair(stored.post(), stored.user());
            HistoryEvent.ChangeObserved winner = merged.get(pair);
            String actual = winner != null && winner.liked() ? "the like " + winner.version() : "no like";
            String expected = stored.present() ? "the like " + stored.version() : "no like";
            verdict.require(
                    actual.equals(expected),
                    "%s: %s ends with %s, but the cluster has %s",
                    pair,
                    pass.start().follower(),
                    actual,
                    expected);
        }
    }

    /** The feed may omit a like only if the consumer receives a later unlike. */
    private void requireAcknowledgedTaps(Pass pass) {
        Map<Pair, List<HistoryEvent.ChangeObserved>> read =
                pass.changes().stream().collect(Collectors.groupingBy(FeedChecks::pair));
        history.taps().forEach((pair, taps) -> {
            for (HistoryEvent.Tap tap : taps) {
                if (history.isGuaranteed(tap) && tap.changed()) {
                    boolean delivered = read.getOrDefault(pair, List.of()).stream()
                            .anyMatch(change -> change.version().equals(tap.version())
                                    || (tap.like()
                                            && !change.liked()
                                            && change.version().compareTo(tap.version()) > 0));
                    verdict.require(
                            delivered,
                            "%s: %s missed the write %s",
                            pair,
                            pass.start().follower(),
                            tap.version());
                }
            }
        });
    }

    private static Map<Pair, HistoryEvent.ChangeObserved> merge(List<HistoryEvent.ChangeObserved> changes) {
        return changes.stream()
                .collect(Collectors.toMap(
                        FeedChecks::pair,
                        change -> change,
                        (one, other) -> one.version().compareTo(other.version()) >= 0 ? one : other));
    }

    private static Pair pair(HistoryEvent.ChangeObserved change) {
        return new Pair(change.post(), change.user());
    }
}
