package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.Observed.Pair;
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
    private final Observed history;
    private final Verdict.Builder verdict;

    /** What a follower has read from one start to the next. */
    private record Pass(Entry.Follow start, List<Entry.Change> changes) {}

    FeedChecks(Observed history, Verdict.Builder verdict) {
        this.history = history;
        this.verdict = verdict;
    }

    void check() {
        List<Pass> all = new ArrayList<>();
        Map<String, Pass> latest = new LinkedHashMap<>();
        for (Entry entry : history.all(Entry.class)) {
            if (entry instanceof Entry.Follow start) {
                Pass pass = new Pass(start, new ArrayList<>());
                all.add(pass);
                latest.put(start.follower(), pass);
            } else if (entry instanceof Entry.Change change) {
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
            verdict.leaveOut("a follower exported again after a 410, so it may have skipped writes");
        }
    }

    /** An id is {@code origin:shard.record.row}. */
    private void requireOnceAndInOrder(Pass pass) {
        Set<String> seen = new HashSet<>();
        Map<String, long[]> lastOfLog = new HashMap<>();
        for (Entry.Change change : pass.changes()) {
            String id = change.id();
            if (!id.isEmpty()) {
                verdict.require(seen.add(id), "%s read %s twice", change.follower(), id);
                int dot = id.indexOf('.', id.lastIndexOf(':'));
                long[] place = Arrays.stream(id.substring(dot + 1).split("\\.", -1))
                        .mapToLong(Long::parseLong)
                        .toArray();
                long[] last = lastOfLog.put(id.substring(0, dot), place);
                verdict.require(
                        last == null || Arrays.compare(last, place) <= 0,
                        "%s read %s after a later write of that log",
                        change.follower(),
                        id);
            }
        }
    }

    private void requireStableIds() {
        Map<String, String> versions = new HashMap<>();
        for (Entry.Change change : history.all(Entry.Change.class)) {
            if (!change.id().isEmpty()) {
                String first = versions.computeIfAbsent(change.id(), id -> change.version());
                verdict.require(
                        first.equals(change.version()),
                        "%s names two writes: %s, and %s at %s",
                        change.id(),
                        first,
                        change.version(),
                        change.node());
            }
        }
    }

    /** An absent register needs no line, because tombstones are purged and settled. */
    private void requireConverged(Pass pass) {
        Map<Pair, Entry.Change> merged = merge(pass.changes());
        for (Entry.Register stored : history.all(Entry.Register.class)) {
            Pair pair = new Pair(stored.post(), stored.user());
            Entry.Change winner = merged.get(pair);
            String held = winner != null && winner.liked() ? "the like " + winner.version() : "no like";
            String right = stored.present() ? "the like " + stored.version() : "no like";
            verdict.require(
                    held.equals(right),
                    "%s: %s ends with %s, but the cluster has %s",
                    pair,
                    pass.start().follower(),
                    held,
                    right);
        }
    }

    /** The feed may omit a like only if the follower gets a later unlike. */
    private void requireAcknowledgedTaps(Pass pass) {
        Map<Pair, List<Entry.Change>> read = pass.changes().stream().collect(Collectors.groupingBy(FeedChecks::pair));
        history.taps().forEach((pair, taps) -> {
            for (Entry.Tap tap : taps) {
                if (history.isPromised(tap) && tap.changed()) {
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

    private static Map<Pair, Entry.Change> merge(List<Entry.Change> changes) {
        return changes.stream()
                .collect(Collectors.toMap(
                        FeedChecks::pair,
                        change -> change,
                        (one, other) -> one.version().compareTo(other.version()) >= 0 ? one : other));
    }

    private static Pair pair(Entry.Change change) {
        return new Pair(change.post(), change.user());
    }
}
