package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Fault.Injected;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.Recorder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Injects faults one at a time, with quiet periods between them. The order is random, and every fault occurs once
 * before any is repeated. When it is stopped, the nemesis ends the current fault.
 */
final class Nemesis implements Callable<Void> {
    private static final int QUIET_MILLIS_MIN = 500;
    private static final int QUIET_MILLIS_MAX = 2_500;
    private static final int FAULT_MILLIS_MIN = 1_500;
    private static final int FAULT_MILLIS_MAX = 6_000;

    private final List<Fault> faults;
    private final Recorder recorder;
    private final StopSignal stop;
    private final Lock faultLock;
    private final SplittableRandom random;
    private final Consumer<String> progress;

    /**
     * @param faults faults with the same target
     * @param faultLock a lock that is held during each fault
     * @param progress receives a line when a fault has started and when it has ended
     */
    Nemesis(
            List<Fault> faults,
            Recorder recorder,
            StopSignal stop,
            Lock faultLock,
            SplittableRandom random,
            Consumer<String> progress) {
        this.faults = List.copyOf(faults);
        this.recorder = recorder;
        this.stop = stop;
        this.faultLock = faultLock;
        this.random = random;
        this.progress = progress;
    }

    /** Returns when stopped, or after recording that a fault failed to start or to end. */
    @Override
    public Void call() throws InterruptedException {
        List<Fault> remaining = new ArrayList<>();
        while (!faults.isEmpty() && !stop.pause(random.nextInt(QUIET_MILLIS_MIN, QUIET_MILLIS_MAX))) {
            if (remaining.isEmpty()) {
                remaining.addAll(faults);
            }
            Fault fault = remaining.remove(random.nextInt(remaining.size()));
            faultLock.lock();
            try {
                // The stop may have been requested while this thread waited for the lock.
                if (!stop.isRequested()) {
                    inject(fault);
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                String what = e instanceof ConditionTimeoutException ? e.getMessage() : e.toString();
                recorder.add(new HistoryEvent.Anomaly(fault.name() + ": " + what, recorder.now()));
                return null;
            } finally {
                faultLock.unlock();
            }
        }
        return null;
    }

    private void inject(Fault fault) throws Exception {
        long begin = recorder.now();
        Injected injected = fault.injector().inject(random);
        progress.accept(fault.name() + " " + injected.detail().get());
        try {
            stop.pause(random.nextInt(FAULT_MILLIS_MIN, FAULT_MILLIS_MAX));
        } finally {
            end(fault, injected, begin);
            progress.accept(fault.name() + " " + injected.detail().get() + " is over");
        }
    }

    /** Records the fault even if it fails to end, because the checks must account for it. */
    private void end(Fault fault, Injected injected, long begin) throws Exception {
        try {
            injected.recovery().end();
        } finally {
            recorder.add(new HistoryEvent.FaultInjected(
                    fault.name(),
                    fault.target().name(),
                    injected.detail().get(),
                    fault.clocks(),
                    begin,
                    recorder.now()));
        }
    }
}
