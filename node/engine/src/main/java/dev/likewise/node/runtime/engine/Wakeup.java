package dev.likewise.node.runtime.engine;

import io.netty.util.concurrent.EventExecutor;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Wakes a single consumer thread when there is work. {@link #signal} costs a memory fence while that thread is busy, and
 * one system call while it is asleep.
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

    @SuppressWarnings("unused") // also written through SLEEPER
    private volatile Thread sleeper;

    private final Runnable signalTask = this::signal;

    /** Wakes the consumer if it is asleep. May be called on any thread, after the work has been published. */
    void signal() {
        // The producer publishes work and then checks for a sleeper, while the consumer publishes itself and then
        // checks for work. The two fences guarantee that at least one of them sees the other, which the ordered store
        // of a queue alone does not.
        VarHandle.fullFence();
        if (sleeper != null) {
            Thread woken = (Thread) SLEEPER.getAndSet(this, null);
            if (woken != null) {
                LockSupport.unpark(woken);
            }
        }
    }

    /**
     * Like {@link #signal}, but if called on this event loop, waits until the loop has read its other connections and
     * run the tasks that are already queued. The consumer then finds all their work at once, instead of waking for the
     * first item alone.
     */
    void signalAfterTurnOf(Executor producer) {
        if (producer instanceof EventExecutor loop && loop.inEventLoop() && !loop.isShuttingDown()) {
            loop.execute(signalTask);
        } else {
            signal();
        }
    }

    /**
     * Sleeps until {@link #signal} is called, the timeout expires or a spurious wakeup occurs. Called only by the
     * consumer.
     *
     * @param nanos the timeout
     * @param idle returns true if there is no work; checked once more just before sleeping
     */
    void await(long nanos, BooleanSupplier idle) {
        sleeper = Thread.currentThread();
        VarHandle.fullFence();
        if (idle.getAsBoolean()) {
            LockSupport.parkNanos(this, nanos);
        }
        sleeper = null;
    }
}
