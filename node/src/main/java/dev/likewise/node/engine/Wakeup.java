package dev.likewise.node.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Wakes one thread that polls for work. {@link #ring} costs a fence while that thread is busy, and one system call when
 * it sleeps.
 */
final class Wakeup {
    private static final VarHandle SLEEPER;

    static {
        try {
            SLEEPER = MethodHandles.lookup().findVarHandle(Wakeup.class, "sleeper", Thread.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("unused") // written through SLEEPER
    private volatile Thread sleeper;

    /** Wakes the sleeping thread, if any. Any thread; publish the work first. */
    void ring() {
        // This thread publishes the work, then looks for a sleeper. The sleeper publishes itself, then looks for work.
        // With the two fences, at least one of them sees the other. The ordered store of a queue alone does not
        // guarantee that.
        VarHandle.fullFence();
        if (sleeper != null) {
            Thread woken = (Thread) SLEEPER.getAndSet(this, null);
            if (woken != null) {
                LockSupport.unpark(woken);
            }
        }
    }

    /**
     * Sleeps until {@link #ring}, the timeout or a spurious wakeup. Only the polling thread calls this.
     *
     * @param nanos the timeout
     * @param quiet whether there is no work; checked once more before the sleep
     */
    void await(long nanos, BooleanSupplier quiet) {
        sleeper = Thread.currentThread();
        VarHandle.fullFence();
        if (quiet.getAsBoolean()) {
            LockSupport.parkNanos(this, nanos);
        }
        sleeper = null;
    }
}
