package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.Observed.Pair;
import dev.likewise.simulations.chaos.check.Recorder;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * What all clients of a run share.
 *
 * @param tapped the pairs of all sent taps; the run reads their registers at rest
 */
record Stage(Recorder recorder, List<? extends Site> sites, Http http, Stop stop, Set<Pair> tapped) {

    Site any(SplittableRandom random) {
        return Site.any(sites, random);
    }

    /** Any node of a region, as a load balancer chooses it. */
    Site anyIn(String region, SplittableRandom random) {
        return Site.any(
                sites.stream().filter(site -> site.region().equals(region)).toList(), random);
    }

    /** The node to which a client fails over: the next sibling, or the first node of the next region. */
    Site next(Site site) {
        return sites.get((sites.indexOf(site) + 1) % sites.size());
    }

    /** A signal that ends a phase of the run for all its threads. */
    static final class Stop {
        private final CountDownLatch asked = new CountDownLatch(1);

        void ask() {
            asked.countDown();
        }

        boolean isAsked() {
            return asked.getCount() == 0;
        }

        /** Waits for the time or for the signal; returns whether to stop. */
        boolean pause(long millis) throws InterruptedException {
            return asked.await(millis, TimeUnit.MILLISECONDS);
        }
    }
}
