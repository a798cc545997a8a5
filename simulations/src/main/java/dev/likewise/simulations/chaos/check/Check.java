package dev.likewise.simulations.chaos.check;

import dev.likewise.simulations.chaos.check.Entry.Clocks;
import dev.likewise.simulations.chaos.check.Entry.Outcome;
import dev.likewise.simulations.chaos.check.Observed.Pair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The promises to clients. Each constant judges a history by one promise. */
public enum Check {

    /** The run itself worked: each fault began and ended, the nodes came back, and all regions came to rest. */
    RUN("every fault was survived, and all came to rest") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            history.all(Entry.Fault.class).forEach(fault -> verdict.require(true, "%s", fault.name()));
            history.all(Entry.Trouble.class)
                    .forEach(trouble -> verdict.require(false, "at %.1f s: %s", trouble.at() / 1e6, trouble.what()));
            boolean tapped = !history.taps().isEmpty();
            verdict.require(tapped || !history.all(Entry.Write.class).isEmpty(), "nobody tapped, so nothing was shown");
            if (tapped && history.nodes().stream().anyMatch(history::hasSiblings)) {
                verdict.require(
                        history.all(Entry.Tap.class).stream().anyMatch(Entry.Tap::onTwoDisks),
                        "no tap was answered with the durability \"region\"");
            }
            List<String> never = neverCame(history);
            if (!never.isEmpty()) {
                verdict.leaveOut(never.size() + " of the " + allowed(history).size()
                        + " faults that were allowed never came: " + String.join(", ", never)
                        + (history.all(Entry.Trouble.class).isEmpty() ? "; give it more --seconds" : ""));
            }
        }

        /** Chance decides which faults come. The verdict says nothing about the others. */
        private static List<String> neverCame(Observed history) {
            Set<String> came = history.all(Entry.Fault.class).stream()
                    .map(Entry.Fault::name)
                    .collect(Collectors.toSet());
            return allowed(history).stream()
                    .filter(name -> !came.contains(name))
                    .toList();
        }

        private static List<String> allowed(Observed history) {
            return history.all(Entry.Run.class).stream()
                    .flatMap(run -> run.faults().stream())
                    .toList();
        }
    },

    /**
     * For each pair the tap with the highest version wins, whether it is acknowledged or unknown. If no answer named
     * the register's version, a tap that can win unseen must have asked for the register's state.
     */
    WINNERS("acknowledged taps survive, and of each pair the last one wins") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            Map<Pair, Entry.Register> registers = history.all(Entry.Register.class).stream()
                    .collect(Collectors.toMap(
                            stored -> new Pair(stored.post(), stored.user()), stored -> stored, (a, b) -> a));
            history.taps().forEach((pair, taps) -> {
                Entry.Register stored = registers.get(pair);
                if (stored == null) {
                    verdict.require(false, "%s: tapped, but its register was not looked at", pair);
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
                Observed history, Verdict.Builder verdict, Pair pair, List<Entry.Tap> taps, Entry.Register stored) {
            String least = taps.stream()
                    .filter(history::isPromised)
                    .map(Entry.Tap::version)
                    .max(String::compareTo)
                    .orElse("");
            Set<String> answered = new HashSet<>();
            taps.forEach(tap -> answered.add(tap.version()));
            String version = stored.version();
            if (version.isEmpty()) {
                // A register may be missing only if it was a tombstone and is purged, or if no tap had to survive.
                boolean unliked =
                        taps.stream().filter(tap -> tap.version().equals(least)).noneMatch(Entry.Tap::like);
                verdict.require(
                        least.isEmpty() || unliked, "%s: the like %s was acknowledged and is gone", pair, least);
                return;
            }
            verdict.require(
                    version.compareTo(least) >= 0,
                    "%s: %s was acknowledged, but the register has the older %s",
                    pair,
                    least,
                    version);
            boolean explained = taps.stream()
                    .anyMatch(tap -> tap.like() == stored.present()
                            && (answered.contains(version)
                                    ? tap.version().equals(version)
                                    : mayWinUnseen(history, tap)));
            verdict.require(
                    explained,
                    "%s: the register is %s with %s, which no tap asked for",
                    pair,
                    stored.present() ? "a like" : "an unlike",
                    version);
        }

        /**
         * If two nodes took a tap, the fence puts the copy without an answer below the answered copy. So that copy wins
         * only if the answered copy is lost, or if clocks are wrong.
         */
        private static boolean mayWinUnseen(Observed history, Entry.Tap tap) {
            return tap.outcome() == Outcome.UNKNOWN
                    || (history.mayBeTakenTwice(tap) && (history.isAtRisk(tap) || history.clocks() == Clocks.WRONG));
        }
    },

    /** At rest each node counts and lists exactly the users whose register holds a like. */
    AGREEMENT("at rest all regions count exactly the likers") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            Map<String, Set<String>> likers = new HashMap<>();
            for (Entry.Register stored : history.all(Entry.Register.class)) {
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
                Observed history, Verdict.Builder verdict, String node, String post, Set<String> likers) {
            Entry.Rest rest = history.rest(node, post).orElse(null);
            if (rest == null) {
                verdict.require(false, "%s in %s: was not looked at when all was at rest", post, node);
                return;
            }
            verdict.require(
                    rest.count() == likers.size(),
                    "%s in %s: counts %d, but %d like it",
                    post,
                    node,
                    rest.count(),
                    likers.size());
            Set<String> listed = new HashSet<>(rest.likers());
            verdict.require(
                    listed.size() == rest.likers().size() && listed.equals(likers),
                    "%s in %s: lists %d likers; first that differs: %s",
                    post,
                    node,
                    rest.likers().size(),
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

    /** Each answered count lies within its {@link PossibleCounts}. */
    COUNT_BOUNDS("every count lies between what must and what may be counted then") {
        /** A session's own tap may move a count by this much, until the region has received that tap. */
        private static final long OVERLAY = 1;

        /** Stands for an {@code as_of} that is missing, as in the answer to a tap, or that cannot be trusted. */
        private static final long UNKNOWN = Long.MIN_VALUE;

        /** An answer with a count. */
        record Answer(
                String node, String user, String post, boolean session, long begin, long end, long count, long asOf) {}

        @Override
        void check(Observed history, Verdict.Builder verdict) {
            boolean sound = history.clocks() == Clocks.SOUND;
            if (!sound) {
                verdict.leaveOut("as_of is not judged, because clocks were set wrong");
            }
            for (Entry.Read read : history.all(Entry.Read.class)) {
                checkAnswer(
                        history,
                        verdict,
                        new Answer(
                                read.node(),
                                read.user(),
                                read.post(),
                                read.session(),
                                read.begin(),
                                read.end(),
                                read.count(),
                                sound ? read.asOf() : UNKNOWN));
            }
            for (Entry.Tap tap : history.all(Entry.Tap.class)) {
                if (tap.count() >= 0) {
                    checkAnswer(
                            history,
                            verdict,
                            new Answer(
                                    tap.node(),
                                    tap.user(),
                                    tap.post(),
                                    tap.session(),
                                    tap.begin(),
                                    tap.end(),
                                    tap.count(),
                                    UNKNOWN));
                }
            }
        }

        private static void checkAnswer(Observed history, Verdict.Builder verdict, Answer answer) {
            PossibleCounts possible = history.possible(answer.post());
            // Only a request with a user is forwarded.
            List<String> servers = answer.user().isEmpty() ? List.of(answer.node()) : history.regionOf(answer.node());
            long least = Math.max(
                    servers.stream()
                            .mapToLong(node -> possible.least(node, answer.begin(), answer.end()))
                            .min()
                            .orElseThrow(),
                    possible.leastAsOf(Math.min(answer.asOf(), answer.begin()), answer.end()));
            long most = possible.most(answer.end());
            long overlay = answer.session() ? OVERLAY : 0;
            verdict.require(
                    answer.count() >= least - overlay && answer.count() <= most + overlay,
                    "%s in %s at %.3f s: counted %d, possible are %d to %d",
                    answer.post(),
                    answer.node(),
                    answer.end() / 1e6,
                    answer.count(),
                    least,
                    most);
        }
    },

    /**
     * A session sees its own taps at once, in every region. Each session has a user of its own, and sends one request
     * at a time.
     */
    OWN_TAPS("a session sees its own taps at once, in every region") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            if (history.clocks() == Clocks.WRONG) {
                verdict.leaveOut("not promised where clocks are off by more than max-clock-drift");
                return;
            }
            Map<Pair, List<Entry>> acts = new HashMap<>();
            history.all(Entry.Tap.class).stream()
                    .filter(Entry.Tap::session)
                    .forEach(tap -> acts.computeIfAbsent(new Pair(tap.post(), tap.user()), pair -> new ArrayList<>())
                            .add(tap));
            history.all(Entry.Read.class).stream()
                    .filter(Entry.Read::session)
                    .forEach(read -> acts.computeIfAbsent(new Pair(read.post(), read.user()), pair -> new ArrayList<>())
                            .add(read));
            acts.forEach((pair, list) -> {
                list.sort(Comparator.comparingLong(this::begin));
                checkSession(history, verdict, pair, list);
            });
        }

        private long begin(Entry act) {
            return act instanceof Entry.Tap tap ? tap.begin() : ((Entry.Read) act).begin();
        }

        private static void checkSession(Observed history, Verdict.Builder verdict, Pair pair, List<Entry> acts) {
            boolean liked = false;
            for (Entry act : acts) {
                if (act instanceof Entry.Read read) {
                    verdict.require(
                            read.liked() == liked,
                            "%s in %s at %.3f s: liked=%b, but the session's own last tap says %b",
                            pair,
                            read.node(),
                            read.end() / 1e6,
                            read.liked(),
                            liked);
                } else if (act instanceof Entry.Tap tap && tap.outcome() == Outcome.OK) {
                    boolean changes = tap.like() != liked;
                    // The second node that takes a tap may find the first copy, and then changes nothing.
                    verdict.require(
                            tap.changed() == changes || (changes && history.mayBeTakenTwice(tap)),
                            "%s in %s at %.3f s: a tap that changes %s said changed=%b",
                            pair,
                            tap.node(),
                            tap.end() / 1e6,
                            changes ? "something" : "nothing",
                            tap.changed());
                    liked = tap.like();
                } else if (act instanceof Entry.Tap tap && tap.outcome() == Outcome.UNKNOWN) {
                    // The tap may take effect at any time, so later answers cannot be judged.
                    return;
                }
            }
        }
    },

    /** A user without a session who stays in one region sees the last tap at each node that is known to have it. */
    REGION_TAPS("users without a session see their own taps at each node of their region") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            if (history.clocks() == Clocks.WRONG) {
                verdict.leaveOut("not promised where clocks are off by more than max-clock-drift");
                return;
            }
            if (history.nodes().stream().anyMatch(node -> history.regionOf(node).size() > 2)) {
                verdict.leaveOut("an answer does not say which of three or more nodes have the tap");
            }
            for (Entry.Read read : history.all(Entry.Read.class)) {
                if (!read.session()) {
                    decidingTap(history, read)
                            .ifPresent(tap -> verdict.require(
                                    read.liked() == tap.like(),
                                    "%s in %s at %.3f s: liked=%b, but the user's last tap, in %s, says %b",
                                    new Pair(read.post(), read.user()),
                                    read.node(),
                                    read.end() / 1e6,
                                    read.liked(),
                                    tap.node(),
                                    tap.like()));
                }
            }
        }

        /** The tap that a read must show; empty if the history allows both answers. */
        private static Optional<Entry.Tap> decidingTap(Observed history, Entry.Read read) {
            List<Entry.Tap> begun = history.taps().getOrDefault(new Pair(read.post(), read.user()), List.of()).stream()
                    .filter(tap -> tap.begin() <= read.end())
                    .sorted(Comparator.comparingLong(Entry.Tap::begin))
                    .toList();
            Entry.Tap last = null;
            // The highest version that a node may lack. A later tap at that node may get a lower version, and lose.
            String unshared = "";
            for (Entry.Tap tap : begun) {
                boolean inTurn = tap.end() < read.begin() && (last == null || last.end() < tap.begin());
                if (!inTurn
                        || tap.outcome() != Outcome.OK
                        || !history.regionOf(read.node()).contains(tap.node())) {
                    return Optional.empty();
                }
                if (!history.isOnWholeRegion(tap) && tap.version().compareTo(unshared) > 0) {
                    unshared = tap.version();
                }
                last = tap;
            }
            return last != null && history.isPromised(last) && last.version().compareTo(unshared) > 0
                    ? Optional.of(last)
                    : Optional.empty();
        }
    },

    /** Each pushed count was possible at some time since the stream began. An open stream ends on the count at rest. */
    LIVE("live counts were possible when they were shown, and end on the value at rest") {
        /** A post of a stream. */
        record Watched(String stream, String post) {}

        @Override
        void check(Observed history, Verdict.Builder verdict) {
            Map<Watched, List<Entry.Push>> pushes =
                    history.by(Entry.Push.class, push -> new Watched(push.stream(), push.post()));
            for (Entry.Watch watch : history.all(Entry.Watch.class)) {
                List<Entry.Push> seen = pushes.getOrDefault(new Watched(watch.stream(), watch.post()), List.of());
                PossibleCounts counts = history.possible(watch.post());
                for (Entry.Push push : seen) {
                    long least = counts.least(push.node(), watch.begin(), push.at());
                    verdict.require(
                            push.count() >= least && push.count() <= counts.most(push.at()),
                            "%s in %s at %.3f s: %d was pushed, possible are %d to %d",
                            push.post(),
                            push.node(),
                            push.at() / 1e6,
                            push.count(),
                            least,
                            counts.most(push.at()));
                }
                if (watch.open()) {
                    checkEnd(history, verdict, watch, seen);
                }
            }
        }

        private static void checkEnd(
                Observed history, Verdict.Builder verdict, Entry.Watch watch, List<Entry.Push> seen) {
            long rest = history.rest(watch.node(), watch.post())
                    .map(Entry.Rest::count)
                    .orElse(0L);
            verdict.require(
                    !seen.isEmpty() && seen.get(seen.size() - 1).count() == rest,
                    "%s in %s: stream %s ends on %s, at rest it is %d",
                    watch.post(),
                    watch.node(),
                    watch.stream(),
                    seen.isEmpty() ? "nothing" : seen.get(seen.size() - 1).count(),
                    rest);
        }
    },

    /**
     * A follower of the change feed gets each write once and in the order of its log, whichever nodes it asks. Merging
     * the changes by version gives the converged registers.
     */
    FEED("the change feed has each write once and in order, and converges to the likes") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            new FeedChecks(history, verdict).check();
        }
    },

    /** At rest each liker has the one reaction of the winning tap, and each reaction counts exactly its users. */
    REACTIONS("each liker has one reaction, and all reactions add up to the count") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            Map<String, List<Entry.Register>> registers = history.by(Entry.Register.class, Entry.Register::post);
            Map<String, List<Entry.Reactions>> seen = history.by(Entry.Reactions.class, Entry.Reactions::post);
            history.all(Entry.Tap.class).stream()
                    .filter(tap -> !tap.reaction().isEmpty())
                    .map(Entry.Tap::post)
                    .distinct()
                    .forEach(post -> {
                        List<Entry.Reactions> ofNodes = seen.getOrDefault(post, List.of());
                        verdict.require(
                                ofNodes.size() == history.nodes().size(),
                                "%s: its reactions were not looked at in every node",
                                post);
                        for (Entry.Reactions rest : ofNodes) {
                            checkCounts(verdict, rest, ofNodes.get(0));
                            registers
                                    .getOrDefault(post, List.of())
                                    .forEach(stored -> checkUser(history, verdict, rest, stored));
                        }
                    });
        }

        private static void checkCounts(Verdict.Builder verdict, Entry.Reactions rest, Entry.Reactions first) {
            String where = rest.post() + " in " + rest.node();
            long sum =
                    rest.counts().values().stream().mapToLong(Long::longValue).sum();
            verdict.require(
                    sum == rest.count(),
                    "%s: the reactions add up to %d, but the count is %d",
                    where,
                    sum,
                    rest.count());
            Map<String, Long> users = rest.mine().values().stream()
                    .flatMap(List::stream)
                    .collect(Collectors.groupingBy(reaction -> reaction, Collectors.counting()));
            verdict.require(
                    users.equals(rest.counts()), "%s: counts %s, but users have %s", where, rest.counts(), users);
            verdict.require(
                    rest.mine().equals(first.mine()), "%s: users have other reactions than in %s", where, first.node());
        }

        private static void checkUser(
                Observed history, Verdict.Builder verdict, Entry.Reactions rest, Entry.Register stored) {
            Pair pair = new Pair(stored.post(), stored.user());
            List<String> mine = rest.mine().getOrDefault(stored.user(), List.of());
            List<Entry.Tap> taps = history.taps().getOrDefault(pair, List.of());
            // If no answer named the register's version, WINNERS judges whether a tap could win unseen.
            boolean answered = taps.stream().anyMatch(tap -> tap.version().equals(stored.version()));
            boolean asked = taps.stream()
                    .filter(tap -> !answered || tap.version().equals(stored.version()))
                    .anyMatch(tap -> mine.equals(List.of(tap.reaction())));
            verdict.require(
                    stored.present() ? asked : mine.isEmpty(),
                    "%s in %s: has the reactions %s, which the winning tap did not ask for",
                    pair,
                    rest.node(),
                    mine);
        }
    },

    /** At rest each node shows each comment to its author, and each list to everybody, as all other nodes do. */
    COMMENT_AGREEMENT("at rest all regions have the same comments, texts and states") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).agreement();
        }
    },

    /** At rest a post counts and lists exactly its visible top comments, and each of these its visible replies. */
    COMMENT_COUNTS("each count of comments or replies is the number of visible ones") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).counts();
        }
    },

    /** A comment is gone only if somebody deleted it. Its text and its status come from calls that may have won. */
    COMMENT_WINNERS("acknowledged comments survive, with their last edit and verdict") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).survival();
        }
    },

    /** No edit, verdict or retry undoes an acknowledged deletion, and no deleted comment shows its text. */
    DELETIONS("no deleted comment comes back") {
        @Override
        void check(Observed history, Verdict.Builder verdict) {
            new CommentChecks(history, verdict).deletions();
        }
    };

    /** All checks, in the order of the report. */
    public static final List<Check> ALL = List.of(values());

    private final String promise;

    Check(String promise) {
        this.promise = promise;
    }

    public Verdict judge(Observed history) {
        Verdict.Builder verdict = new Verdict.Builder(promise);
        check(history, verdict);
        return verdict.build();
    }

    abstract void check(Observed history, Verdict.Builder verdict);
}
