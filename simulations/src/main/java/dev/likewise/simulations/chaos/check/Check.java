package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.HistoryEvent.Acks;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.chaos.check.HistoryEvent.OperationResult;
import dev.likewise.simulations.chaos.check.IndexedHistory.Pair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The guarantees to clients. Each constant checks a history against one guarantee. */
public enum Check {

    /** The run itself succeeded: each fault started and ended, the nodes recovered, and all regions converged. */
    RUN("the cluster survived every fault and converged") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            history.all(HistoryEvent.FaultInjected.class).forEach(fault -> verdict.require(true, "%s", fault.name()));
            history.all(HistoryEvent.Anomaly.class)
                    .forEach(anomaly -> verdict.require(false, "at %.1f s: %s", anomaly.at() / 1e6, anomaly.what()));
            boolean tapped = !history.taps().isEmpty();
            verdict.require(
                    tapped || !history.all(HistoryEvent.Write.class).isEmpty(),
                    "no client tapped, so the run proves nothing");
            if (tapped && history.acks().isStrict()) {
                Set<String> reported = history.all(HistoryEvent.Tap.class).stream()
                        .filter(tap -> tap.outcome() == OperationResult.OK)
                        .map(HistoryEvent.Tap::durability)
                        .collect(Collectors.toSet());
                verdict.require(
                        reported.equals(Set.of(history.acks().label())),
                        "taps were acknowledged with the durabilities %s, but acks is %s",
                        reported,
                        history.acks().label());
            } else if (tapped
                    && history.acks() == Acks.REGION
                    && history.nodes().stream().anyMatch(history::hasSiblings)) {
                verdict.require(
                        history.all(HistoryEvent.Tap.class).stream().anyMatch(HistoryEvent.Tap::onTwoDisks),
                        "no tap was acknowledged with the durability \"region\"");
            }
            List<String> never = neverInjected(history);
            if (!never.isEmpty()) {
                verdict.skip(never.size() + " of the " + enabled(history).size()
                        + " enabled faults were never injected: " + String.join(", ", never)
                        + (history.all(HistoryEvent.Anomaly.class).isEmpty() ? "; use a longer --duration" : ""));
            }
        }

        /** Returns the enabled faults that the random schedule never injected, which the verdict does not cover. */
        private static List<String> neverInjected(IndexedHistory history) {
            Set<String> injected = history.all(HistoryEvent.FaultInjected.class).stream()
                    .map(HistoryEvent.FaultInjected::name)
                    .collect(Collectors.toSet());
            return enabled(history).stream()
                    .filter(name -> !injected.contains(name))
                    .toList();
        }

        private static List<String> enabled(IndexedHistory history) {
            return history.all(HistoryEvent.RunStarted.class).stream()
                    .flatMap(run -> run.faults().stream())
                    .toList();
        }
    },

    /** Only clients that race for one comment may be rejected, because it is hidden, gone or has changed. */
    AVAILABILITY("no request fails behind a load balancer that follows /readyz and never retries") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            for (HistoryEvent.RequestEnded ended : history.all(HistoryEvent.RequestEnded.class)) {
                boolean lostRace = ended.request().contains("/comments")
                        && Set.of(403, 404, 409).contains(ended.status());
                verdict.require(
                        ended.status() / 100 == 2 || lostRace,
                        "at %.1f s: %s: %s",
                        ended.at() / 1e6,
                        ended.request(),
                        ended.status() == 0 ? "no response" : "status " + ended.status());
            }
        }
    },

    /**
     * For each pair, the tap with the highest version wins, whether it is acknowledged or unknown. If no response
     * contained the register's version, the register's state must come from a tap that can win unobserved.
     */
    WINNERS("acknowledged taps survive, and the last tap of each pair wins") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            Map<Pair, HistoryEvent.FinalRegister> registers = history.all(HistoryEvent.FinalRegister.class).stream()
                    .collect(Collectors.toMap(
                            stored -> new Pair(stored.post(), stored.user()), stored -> stored, (a, b) -> a));
            history.taps().forEach((pair, taps) -> {
                HistoryEvent.FinalRegister stored = registers.get(pair);
                if (stored == null) {
                    verdict.require(false, "%s: tapped, but its register was not read", pair);
                } else {
                    checkPair(history, verdict, pair, taps, stored);
                }
            });
            registers.forEach((pair, stored) -> {
                if (!history.taps().containsKey(pair)) {
                    verdict.require(!stored.present(), "%s: likes, but never tapped", pair);
                }
            });
        }

        private static void checkPair(
                IndexedHistory history,
                Verdict.Builder verdict,
                Pair pair,
                List<HistoryEvent.Tap> taps,
                HistoryEvent.FinalRegister stored) {
            String min = taps.stream()
                    .filter(history::isGuaranteed)
                    .map(HistoryEvent.Tap::version)
                    .max(String::compareTo)
                    .orElse("");
            Set<String> responded = new HashSet<>();
            taps.forEach(tap -> responded.add(tap.version()));
            String version = history.acknowledgedVersion(pair, stored.version());
            if (version.isEmpty()) {
                // A register may be missing only if it was a tombstone that has been purged, or if no tap had to
                // survive.
                boolean unliked =
                        taps.stream().filter(tap -> tap.version().equals(min)).noneMatch(HistoryEvent.Tap::like);
                verdict.require(min.isEmpty() || unliked, "%s: the like %s was acknowledged and is gone", pair, min);
                return;
            }
            verdict.require(
                    version.compareTo(min) >= 0,
                    "%s: %s was acknowledged, but the register has the older %s",
                    pair,
                    min,
                    version);
            boolean explained = taps.stream()
                    .anyMatch(tap -> tap.like() == stored.present()
                            && (responded.contains(version)
                                    ? tap.version().equals(version)
                                    : mayWinUnobserved(history, tap)));
            verdict.require(
                    explained,
                    "%s: the register is %s with %s, which no tap requested",
                    pair,
                    stored.present() ? "a like" : "an unlike",
                    version);
        }

        /**
         * If two nodes executed a tap, the fence orders the unacknowledged copy before the acknowledged one. The former
         * can therefore win only if the latter is lost, or if clocks are wrong.
         */
        private static boolean mayWinUnobserved(IndexedHistory history, HistoryEvent.Tap tap) {
            return tap.outcome() == OperationResult.UNKNOWN
                    || (history.mayBeExecutedTwice(tap) && (history.isAtRisk(tap) || history.clocks() == Clocks.WRONG));
        }
    },

    /** After convergence, each node counts and lists exactly the users whose register holds a like. */
    AGREEMENT("after convergence all regions count exactly the likers") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            Map<String, Set<String>> likers = new HashMap<>();
            for (HistoryEvent.FinalRegister stored : history.all(HistoryEvent.FinalRegister.class)) {
                Set<String> users = likers.computeIfAbsent(stored.post(), post -> new HashSet<>());
                if (stored.present()) {
                    users.add(stored.user());
                }
            }
            Set<String> tapped = new HashSet<>();
            history.taps().keySet().forEach(pair -> tapped.add(pair.post()));
            verdict.require(!history.nodes().isEmpty(), "the run has no regions");
            for (String post : tapped) {
                for (String node : history.nodes()) {
                    checkPost(history, verdict, node, post, likers.getOrDefault(post, Set.of()));
                }
            }
        }

        private static void checkPost(
                IndexedHistory history, Verdict.Builder verdict, String node, String post, Set<String> likers) {
            HistoryEvent.Converged converged = history.converged(node, post).orElse(null);
            if (converged == null) {
                verdict.require(false, "%s in %s: was not read after convergence", post, node);
                return;
            }
            verdict.require(
                    converged.count() == likers.size(),
                    "%s in %s: counts %d, but %d like it",
                    post,
                    node,
                    converged.count(),
                    likers.size());
            Set<String> listed = new HashSet<>(converged.likers());
            verdict.require(
                    listed.size() == converged.likers().size() && listed.equals(likers),
                    "%s in %s: lists %d likers; first that differs: %s",
                    post,
                    node,
                    converged.likers().size(),
                    firstDifference(post, listed, likers));
        }

        private static String firstDifference(String post, Set<String> listed, Set<String> likers) {
            return likers.stream()
                    .filter(user -> !listed.contains(user))
                    .findFirst()
                    .or(() -> listed.stream()
                            .filter(user -> !likers.contains(user))
                            .findFirst())
                    .map(user -> new Pair(post, user).toString())
                    .orElse("none, but a user is listed twice");
        }
    },

    /** Each count in a response lies within its {@link PossibleCounts}. */
    COUNT_BOUNDS("every count is within the bounds that held at the time") {
        /** A session's own tap may change a count by this amount until the region has received that tap. */
        private static final long OVERLAY = 1;

        /** Represents an {@code as_of} that is missing, as in the response to a tap, or that cannot be trusted. */
        private static final long UNKNOWN = Long.MIN_VALUE;

        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            boolean correctClocks = history.clocks() == Clocks.ACCURATE;
            if (!correctClocks) {
                verdict.skip("as_of is not checked, because clock faults were injected");
            }
            if (history.hasCells()) {
                verdict.skip("only as_of gives a lower bound, because " + FAILOVER);
            }
            for (HistoryEvent.Read read : history.all(HistoryEvent.Read.class)) {
                checkResponse(history, verdict, read, correctClocks ? read.asOf() : UNKNOWN);
            }
            for (HistoryEvent.Tap tap : history.all(HistoryEvent.Tap.class)) {
                if (tap.count() >= 0) {
                    HistoryEvent.Read read = new HistoryEvent.Read(
                            tap.node(),
                            tap.user(),
                            tap.post(),
                            tap.session(),
                            tap.begin(),
                            tap.end(),
                            tap.count(),
                            tap.like(),
                            UNKNOWN);
                    checkResponse(history, verdict, read, UNKNOWN);
                }
            }
        }

        private static void checkResponse(
                IndexedHistory history, Verdict.Builder verdict, HistoryEvent.Read response, long asOf) {
            PossibleCounts possible = history.possible(response.post());
            // Only a request with a user is forwarded.
            List<String> servers =
                    response.user().isEmpty() ? List.of(response.node()) : history.regionOf(response.node());
            long min = Math.max(
                    servers.stream()
                            .mapToLong(node -> possible.lowerBound(node, response.begin(), response.end()))
                            .min()
                            .orElseThrow(),
                    possible.lowerBoundAsOf(Math.min(asOf, response.begin()), response.end()));
            long max = possible.upperBound(response.end());
            long overlay = response.session() ? OVERLAY : 0;
            verdict.require(
                    response.count() >= min - overlay && response.count() <= max + overlay,
                    "%s in %s at %.3f s: counted %d, expected %d to %d",
                    response.post(),
                    response.node(),
                    response.end() / 1e6,
                    response.count(),
                    min,
                    max);
        }
    },

    /**
     * A session sees its own taps immediately, in every region. Each session has its own user, and sends one request at
     * a time.
     */
    OWN_TAPS("a session sees its own taps at once, in every region") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            if (history.clocks() == Clocks.WRONG) {
                verdict.skip("not guaranteed when clocks are off by more than max-clock-drift");
                return;
            }
            Map<Pair, List<HistoryEvent>> operations = new HashMap<>();
            history.all(HistoryEvent.Tap.class).stream()
                    .filter(HistoryEvent.Tap::session)
                    .forEach(tap -> operations
                            .computeIfAbsent(new Pair(tap.post(), tap.user()), pair -> new ArrayList<>())
                            .add(tap));
            history.all(HistoryEvent.Read.class).stream()
                    .filter(HistoryEvent.Read::session)
                    .forEach(read -> operations
                            .computeIfAbsent(new Pair(read.post(), read.user()), pair -> new ArrayList<>())
                            .add(read));
            operations.forEach((pair, list) -> {
                list.sort(Comparator.comparingLong(operation -> begin(operation)));
                checkSession(history, verdict, pair, list);
            });
        }

        private static long begin(HistoryEvent operation) {
            return operation instanceof HistoryEvent.Tap tap ? tap.begin() : ((HistoryEvent.Read) operation).begin();
        }

        private static void checkSession(
                IndexedHistory history, Verdict.Builder verdict, Pair pair, List<HistoryEvent> operations) {
            boolean correctClocks = history.clocks() == Clocks.ACCURATE;
            // The Java client's failed attempts are recorded without a session, and may have been applied.
            long firstRetry = history.taps().getOrDefault(pair, List.of()).stream()
                    .filter(tap -> !tap.session() && tap.outcome() == OperationResult.UNKNOWN)
                    .mapToLong(HistoryEvent.Tap::begin)
                    .min()
                    .orElse(Long.MAX_VALUE);
            boolean liked = false;
            for (HistoryEvent operation : operations) {
                boolean retried = begin(operation) >= firstRetry;
                if (retried && !correctClocks) {
                    // Only clocks order an attempt that the session does not know.
                    return;
                }
                if (operation instanceof HistoryEvent.Read read) {
                    verdict.require(
                            read.liked() == liked,
                            "%s in %s at %.3f s: liked=%b, but the session's last tap set %b",
                            pair,
                            read.node(),
                            read.end() / 1e6,
                            read.liked(),
                            liked);
                } else if (operation instanceof HistoryEvent.Tap tap && tap.outcome() == OperationResult.OK) {
                    boolean changes = tap.like() != liked;
                    // The second node that executes a tap may find the first copy, in which case it changes nothing.
                    verdict.require(
                            tap.changed() == changes || retried || (changes && history.mayBeExecutedTwice(tap)),
                            "%s in %s at %.3f s: a tap that changes %s returned changed=%b",
                            pair,
                            tap.node(),
                            tap.end() / 1e6,
                            changes ? "something" : "nothing",
                            tap.changed());
                    liked = tap.like();
                } else if (operation instanceof HistoryEvent.Tap tap && tap.outcome() == OperationResult.UNKNOWN) {
                    // The tap may take effect at any time, so later responses cannot be checked.
                    return;
                } else if (operation instanceof HistoryEvent.Tap tap && tap.status() == 200 && correctClocks) {
                    // The tap was superseded, which only a later tap may do.
                    liked = tap.like();
                }
            }
        }
    },

    /** A user without a session who stays in one region sees the last tap at each node that is known to have it. */
    REGION_TAPS("users without a session see their own taps at each node of their region") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            if (history.clocks() == Clocks.WRONG) {
                verdict.skip("not guaranteed when clocks are off by more than max-clock-drift");
                return;
            }
            if (history.hasCells()) {
                verdict.skip("not applicable, because " + FAILOVER);
                return;
            }
            if (history.nodes().stream().anyMatch(node -> history.regionOf(node).size() > 2)) {
                verdict.skip("a response does not identify which of three or more nodes have the tap");
            }
            for (HistoryEvent.Read read : history.all(HistoryEvent.Read.class)) {
                if (!read.session()) {
                    decidingTap(history, read)
                            .ifPresent(tap -> verdict.require(
                                    read.liked() == tap.like(),
                                    "%s in %s at %.3f s: liked=%b, but the user's last tap, in %s, set %b",
                                    new Pair(read.post(), read.user()),
                                    read.node(),
                                    read.end() / 1e6,
                                    read.liked(),
                                    tap.node(),
                                    tap.like()));
                }
            }
        }

        /** Returns the tap that a read must reflect, or empty if the history allows both results. */
        private static Optional<HistoryEvent.Tap> decidingTap(IndexedHistory history, HistoryEvent.Read read) {
            List<HistoryEvent.Tap> begun =
                    history.taps().getOrDefault(new Pair(read.post(), read.user()), List.of()).stream()
                            .filter(tap -> tap.begin() <= read.end())
                            .sorted(Comparator.comparingLong(HistoryEvent.Tap::begin))
                            .toList();
            HistoryEvent.Tap last = null;
            // The highest version that a node may lack. A later tap at that node may get a lower version, and lose.
            String unshared = "";
            for (HistoryEvent.Tap tap : begun) {
                boolean sequential = tap.end() < read.begin() && (last == null || last.end() < tap.begin());
                if (!sequential
                        || tap.outcome() != OperationResult.OK
                        || !history.regionOf(read.node()).contains(tap.node())) {
                    return Optional.empty();
                }
                if (!history.isOnWholeRegion(tap) && tap.version().compareTo(unshared) > 0) {
                    unshared = tap.version();
                }
                last = tap;
            }
            return last != null && history.isGuaranteed(last) && last.version().compareTo(unshared) > 0
                    ? Optional.of(last)
                    : Optional.empty();
        }
    },

    /** Each pushed count was possible at some time since the stream began. An open stream ends with the final count. */
    LIVE("live counts were possible when they were pushed, and end with the final count") {
        /** A post of a stream. */
        record Watched(String stream, String post) {}

        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            if (history.hasCells()) {
                verdict.skip("a pushed count has no lower bound, because " + FAILOVER);
            }
            Map<Watched, List<HistoryEvent.CountPushed>> pushes =
                    history.by(HistoryEvent.CountPushed.class, push -> new Watched(push.stream(), push.post()));
            for (HistoryEvent.Watch watch : history.all(HistoryEvent.Watch.class)) {
                List<HistoryEvent.CountPushed> seen =
                        pushes.getOrDefault(new Watched(watch.stream(), watch.post()), List.of());
                PossibleCounts counts = history.possible(watch.post());
                for (HistoryEvent.CountPushed push : seen) {
                    long min = counts.lowerBound(push.node(), watch.begin(), push.at());
                    verdict.require(
                            push.count() >= min && push.count() <= counts.upperBound(push.at()),
                            "%s in %s at %.3f s: %d was pushed, expected %d to %d",
                            push.post(),
                            push.node(),
                            push.at() / 1e6,
                            push.count(),
                            min,
                            counts.upperBound(push.at()));
                }
                if (watch.open()) {
                    checkEnd(history, verdict, watch, seen);
                }
            }
        }

        private static void checkEnd(
                IndexedHistory history,
                Verdict.Builder verdict,
                HistoryEvent.Watch watch,
                List<HistoryEvent.CountPushed> seen) {
            long converged = history.converged(watch.node(), watch.post())
                    .map(HistoryEvent.Converged::count)
                    .orElse(0L);
            verdict.require(
                    !seen.isEmpty() && seen.get(seen.size() - 1).count() == converged,
                    "%s in %s: stream %s ends with %s, but the final count is %d",
                    watch.post(),
                    watch.node(),
                    watch.stream(),
                    seen.isEmpty() ? "nothing" : seen.get(seen.size() - 1).count(),
                    converged);
        }
    },

    /**
     * A consumer of the change feed receives each write once and in log order, whichever nodes it contacts. Merging the
     * changes by version yields the converged registers.
     */
    FEED("the change feed has each write once and in order, and converges to the likes") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            new FeedChecks(history, verdict).check();
        }
    },

    /**
     * After convergence, each liker has the reaction of the winning tap, and each reaction counts exactly its users.
     */
    REACTIONS("each liker has one reaction, and all reactions add up to the count") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            Map<String, List<HistoryEvent.FinalRegister>> registers =
                    history.by(HistoryEvent.FinalRegister.class, HistoryEvent.FinalRegister::post);
            Map<String, List<HistoryEvent.ReactionsRead>> seen =
                    history.by(HistoryEvent.ReactionsRead.class, HistoryEvent.ReactionsRead::post);
            history.all(HistoryEvent.Tap.class).stream()
                    .filter(tap -> !tap.reaction().isEmpty())
                    .map(HistoryEvent.Tap::post)
                    .distinct()
                    .forEach(post -> {
                        List<HistoryEvent.ReactionsRead> ofNodes = seen.getOrDefault(post, List.of());
                        verdict.require(
                                ofNodes.size() == history.nodes().size(),
                                "%s: its reactions were not read at every node",
                                post);
                        for (HistoryEvent.ReactionsRead converged : ofNodes) {
                            checkCounts(verdict, converged, ofNodes.get(0));
                            registers
                                    .getOrDefault(post, List.of())
                                    .forEach(stored -> checkUser(history, verdict, converged, stored));
                        }
                    });
        }

        private static void checkCounts(
                Verdict.Builder verdict, HistoryEvent.ReactionsRead converged, HistoryEvent.ReactionsRead first) {
            String where = converged.post() + " in " + converged.node();
            long sum = converged.counts().values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            verdict.require(
                    sum == converged.count(),
                    "%s: the reactions add up to %d, but the count is %d",
                    where,
                    sum,
                    converged.count());
            Map<String, Long> users = converged.mine().values().stream()
                    .flatMap(List::stream)
                    .collect(Collectors.groupingBy(reaction -> reaction, Collectors.counting()));
            verdict.require(
                    users.equals(converged.counts()),
                    "%s: counts %s, but users have %s",
                    where,
                    converged.counts(),
                    users);
            verdict.require(
                    converged.mine().equals(first.mine()),
                    "%s: users' reactions differ from those in %s",
                    where,
                    first.node());
        }

        private static void checkUser(
                IndexedHistory history,
                Verdict.Builder verdict,
                HistoryEvent.ReactionsRead converged,
                HistoryEvent.FinalRegister stored) {
            Pair pair = new Pair(stored.post(), stored.user());
            List<String> mine = converged.mine().getOrDefault(stored.user(), List.of());
            List<HistoryEvent.Tap> taps = history.taps().getOrDefault(pair, List.of());
            // If no response contained the register's version, WINNERS checks whether a tap could win unobserved.
            String version = history.acknowledgedVersion(pair, stored.version());
            boolean responded = taps.stream().anyMatch(tap -> tap.version().equals(version));
            boolean requested = taps.stream()
                    .filter(tap -> !responded || tap.version().equals(version))
                    .anyMatch(tap -> mine.equals(List.of(tap.reaction())));
            verdict.require(
                    stored.present() ? requested : mine.isEmpty(),
                    "%s in %s: has the reactions %s, which the winning tap did not request",
                    pair,
                    converged.node(),
                    mine);
        }
    },

    /** After convergence, all nodes return the same comment to its author, and the same lists to the public. */
    COMMENT_AGREEMENT("after convergence all regions have the same comments, texts and statuses") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).agreement();
        }
    },

    /** After convergence, posts and top-level comments count and list exactly their visible comments and replies. */
    COMMENT_COUNTS("each count of comments or replies is the number of visible ones") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).counts();
        }
    },

    /** A comment is missing only if it was deleted. Its text and status come from requests that may have won. */
    COMMENT_WINNERS("acknowledged comments survive, with their last edit and verdict") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).survival();
        }
    },

    /** No edit, verdict or retry undoes an acknowledged deletion, and no deleted comment shows its text. */
    DELETIONS("no deleted comment reappears") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).deletions();
        }
    },

    /**
     * Counts the pairs whose last acknowledged tap has been undone. Unlike {@link #WINNERS}, it excuses no loss that
     * {@code acks} allows, because whoever destroys a region wants to know what that costs.
     */
    REGION_LOSS("no acknowledged like is lost with a region") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            if (history.all(HistoryEvent.RegionLost.class).isEmpty()) {
                return;
            }
            List<HistoryEvent.Tap> lost = new ArrayList<>();
            for (HistoryEvent.FinalRegister stored : history.all(HistoryEvent.FinalRegister.class)) {
                Pair pair = new Pair(stored.post(), stored.user());
                String version = history.acknowledgedVersion(pair, stored.version());
                HistoryEvent.Tap last = history.taps().getOrDefault(pair, List.of()).stream()
                        .filter(tap -> tap.outcome() == OperationResult.OK)
                        .max(Comparator.comparing(HistoryEvent.Tap::version))
                        .orElse(null);
                if (last != null && last.like() != stored.present() && version.compareTo(last.version()) < 0) {
                    lost.add(last);
                } else if (last != null) {
                    verdict.require(true, "%s", pair);
                }
            }
            if (!lost.isEmpty()) {
                long likes = lost.stream().filter(HistoryEvent.Tap::like).count();
                verdict.require(
                        false,
                        "%d acknowledged likes and %d unlikes were lost (such as %s)%s",
                        likes,
                        lost.size() - likes,
                        new Pair(lost.get(0).post(), lost.get(0).user()),
                        history.acks() == Acks.TWO_REGIONS ? "" : "; to prevent this, set acks to two-regions");
            }
        }
    },

    /** At least one split cut over, each of them ended, and no node's audit found anything. */
    SPLITS("a cell was split, every split ended, and all cells audit clean") {
        @Override
        void check(IndexedHistory history, Verdict.Builder verdict) {
            if (!history.hasCells()) {
                return;
            }
            List<HistoryEvent.CutOver> cutovers = history.all(HistoryEvent.CutOver.class);
            verdict.require(!cutovers.isEmpty(), "no split cut over, so the run proves nothing");
            Set<String> ended = history.by(HistoryEvent.SplitEnded.class, HistoryEvent.SplitEnded::into)
                    .keySet();
            cutovers.forEach(cutover -> verdict.require(
                    ended.contains(cutover.into()),
                    "the split of %s into %s did not end",
                    cutover.from(),
                    cutover.into()));
            List<HistoryEvent.Audited> audits = history.all(HistoryEvent.Audited.class);
            verdict.require(!audits.isEmpty(), "no node was audited");
            audits.forEach(audit -> verdict.require(
                    audit.state().equals("done") && audit.findings() == 0,
                    "the audit of %s: %s, with %d findings",
                    audit.node(),
                    audit.state(),
                    audit.findings()));
            List<HistoryEvent.FaultInjected> faults = history.all(HistoryEvent.FaultInjected.class);
            if (cutovers.stream().noneMatch(cutover -> faults.stream().anyMatch(fault -> fault.end() > cutover.at()))) {
                verdict.skip("no fault followed a cutover");
            }
        }
    };

    private static final String FAILOVER = "a gateway may fail over to another region";

    /** All checks, in the order of the report. */
    public static final List<Check> ALL = List.of(values());

    private final String guarantee;

    Check(String guarantee) {
        this.guarantee = guarantee;
    }

    /** Returns the checks to report for a history, without those that concern another kind of run. */
    public static List<Check> of(IndexedHistory history) {
        return ALL.stream()
                .filter(check -> check != SPLITS || history.hasCells())
                .filter(check -> check != REGION_LOSS
                        || !history.all(HistoryEvent.RegionLost.class).isEmpty())
                .filter(check -> check != AVAILABILITY
                        || !history.all(HistoryEvent.RequestEnded.class).isEmpty())
                .toList();
    }

    public Verdict evaluate(IndexedHistory history) {
        Verdict.Builder verdict = new Verdict.Builder(guarantee);
        check(history, verdict);
        return verdict.build();
    }

    abstract void check(IndexedHistory history, Verdict.Builder verdict);
}
