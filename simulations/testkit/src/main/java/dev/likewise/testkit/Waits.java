package dev.likewise.testkit;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Sets how tests wait. JUnit loads this class as a service.
 *
 * <p>Awaitility evaluates a condition immediately and then at growing intervals, from 10 to 100 ms, so a short wait
 * ends promptly, and a long one does not take the CPU from what it waits for.
 */
public final class Waits implements LauncherSessionListener {
    /**
     * How long a test waits for something that must happen, and Awaitility's default. It detects a hang and says
     * nothing about speed, so it allows for a busy machine.
     */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval((count, previous) -> Duration.ofMillis(Math.min(10L * count, 100)));
    }
}
