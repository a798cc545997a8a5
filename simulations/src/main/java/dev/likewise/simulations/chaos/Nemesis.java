package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Fault.Injected;
import dev.likewise.simulations.chaos.Stage.Stop;
import dev.likewise.simulations.chaos.check.Entry;
import dev.likewise.simulations.chaos.check.Recorder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/**
 * Injects faults one after the other, with quiet times between them. The order is random, and each fault comes once
 * before any comes again. On a stop the nemesis ends the current fault.
 */
final class Nemesis implements Callable<Void> {
    private static final int QUIET_MILLIS_LEAST = 500;
    private static final int QUIET_MILLIS_MAX = 2_500;
    private static final int HELD_MILLIS_LEAST = 1_500;
    private static final int HELD_MILLIS_MAX = 6_000;

    private final List<Fault> faults;
    private final Recorder recorder;
    private final Stop stop;
    private final Lock held;
    private final SplittableRandom random;
    private final Consumer<String> progress;

    /**
     * @param faults all with the same target
     * @param held held during each fault
     * @param progress gets a line when a fault has begun, and when it is over
     */
    Nemesis(
            List<Fault> faults,
            Recorder recorder,
            Stop stop,
            Lock held,
            SplittableRandom random,
            Consumer<String> progress) {
        this.faults = List.copyOf(faults);
        this.recorder = recorder;
        this.stop = stop;
        this.held = held;
        this.random = random;
        this.progress = progress;
    }

    /** Returns after the stop, or after it has recorded that a fault failed to begin or to end. */
    @Override
    public Void call() throws InterruptedException {
        List<Fault> left = new ArrayList<>();
        while (!faults.isEmpty() && !stop.pause(random.nextInt(QUIET_MILLIS_LEAST, QUIET_MILLIS_MAX))) {
            if (left.isEmpty()) {
                left.addAll(faults);
            }
            Fault fault = left.remove(random.nextInt(left.size()));
            held.lock();
            try {
                // The stop may have come while this thread waited for the lock.
                if (!stop.isAsked()) {
                    play(fault);
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                recorder.add(new Entry.Trouble(fault.name() + ": " + e, recorder.now()));
                return null;
            } finally {
                held.unlock();
            }
        }
        return null;
    }

    private void play(Fault fault) throws Exception {
        long begin = recorder.now();
        Injected injected = fault.injector().inject(random);
        String what = fault.name() + " " + injected.detail();
        progress.accept(what);
        try {
            stop.pause(random.nextInt(HELD_MILLIS_LEAST, HELD_MILLIS_MAX));
        } finally {
            end(fault, injected, begin);
            progress.accept(what + " is over");
        }
    }

    /** Records the fault even if it fails to end, because the checks must know of it. */
    private void end(Fault fault, Injected injected, long begin) throws Exception {
        try {
            injected.ending().end();
        } finally {
            recorder.add(new Entry.Fault(
                    fault.name(), fault.target().name(), injected.detail(), fault.clocks(), begin, recorder.now()));
        }
    }
}
