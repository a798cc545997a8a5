package dev.likewise.crdt.invariants;

import dev.likewise.crdt.Comment.CommentStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** Random histories of a {@link ModelCluster}. */
public final class Histories {
    /** Makes histories shorter, and their steps simpler. */
    public static final Shrinker<List<Step>> SHRINKER = Shrinker.ofList(Step::smaller);

    /**
     * Arbitrary histories (swarm testing). Each has its own mix of step types and its own number of replicas and keys,
     * because a bug that needs a particular mix is rarely found with the average one.
     */
    public static final Gen<List<Step>> ANY = random -> draw(random, false);

    /** The same with reactions on the first subject. The second subject has comments in place of likes. */
    public static final Gen<List<Step>> WITH_KINDS = random -> draw(random, true);

    private static final List<Long> AGES_MICROS = List.of(0L, 0L, 0L, 1L, 30L, 300L);

    private static final List<Function<Participants, Step>> NEEDED =
            List.of(Participants::tap, Participants::sendRegister, Participants::sendEntries, Participants::deliver);

    private static final List<Function<Participants, Step>> POSSIBLE = List.of(
            participants -> new Step.SendState(participants.replica(), participants.replica()),
            participants -> new Step.Drop(participants.message()),
            participants -> new Step.AdvanceTime(
                    participants.random.chance(90) ? participants.random.below(3) : participants.random.below(500)),
            participants -> new Step.Skew(participants.replica(), participants.random.between(-200, 200)),
            participants -> new Step.Partition(participants.replica(), participants.replica()),
            participants -> new Step.Heal(),
            participants -> new Step.LoseDisk(participants.replica()),
            participants -> new Step.LearnOfLosses(participants.replica()),
            participants -> new Step.Join(participants.replica()));

    private Histories() {}

    private static List<Step> draw(Seeded random, boolean kinds) {
        Participants participants = new Participants(
                random, random.between(2, ModelCluster.REPLICAS), random.between(1, ModelCluster.KEY_COUNT), kinds);
        List<Function<Participants, Step>> mixture = mixture(random);
        List<Step> steps = new ArrayList<>();
        for (int n = random.between(1, 80); n > 0; n--) {
            steps.add(random.pick(mixture).apply(participants));
        }
        return steps;
    }

    private static List<Function<Participants, Step>> mixture(Seeded random) {
        List<Function<Participants, Step>> mixture = new ArrayList<>();
        NEEDED.forEach(kind -> mixture.addAll(Collections.nCopies(random.between(3, 9), kind)));
        random.some(POSSIBLE).forEach(kind -> mixture.addAll(Collections.nCopies(random.between(1, 3), kind)));
        return mixture;
    }

    /** The participants. */
    private record Participants(Seeded random, int replicas, int keys, boolean kinds) {
        Step tap() {
            int replica = replica();
            int key = key();
            if (kinds && key >= ModelCluster.KEY_COUNT / 2) {
                Step.ChangeComment.Verb verb = random.pick(List.of(Step.ChangeComment.Verb.values()));
                List<CommentStatus> states = List.of(CommentStatus.values());
                return new Step.ChangeComment(
                        replica,
                        key,
                        verb,
                        random.pick(
                                verb == Step.ChangeComment.Verb.MODERATE
                                        ? states
                                        : List.of(CommentStatus.VISIBLE, CommentStatus.RESTRICTED)));
            }
            return kinds && random.coin()
                    ? new Step.React(replica, key, random.coin() ? 0 : random.pick(Values.KINDS))
                    : new Step.Tap(replica, key, random.chance(55), random.pick(AGES_MICROS));
        }

        Step sendRegister() {
            return new Step.SendRegister(replica(), replica(), key());
        }

        Step sendEntries() {
            return new Step.SendCounterEntries(replica(), replica(), key());
        }

        Step deliver() {
            return new Step.Deliver(message(), random.chance(30));
        }

        /** Mostly one of those that were sent last. */
        int message() {
            return random.below(random.coin() ? 4 : 64);
        }

        int replica() {
            return random.below(replicas);
        }

        /** With kinds, two keys already cover both subjects. */
        int key() {
            return random.below(keys) * (kinds ? ModelCluster.KEY_COUNT - 1 : 1) % ModelCluster.KEY_COUNT;
        }
    }
}
