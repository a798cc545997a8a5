package dev.likewise.testkit;

import java.time.Duration;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;

/**
 * Fails a dynamic test of the fast tier that exceeds the default timeout. JUnit's own timeouts cover a
 * {@code @TestFactory} method, but not the tests that it returns. JUnit loads this class as a service.
 */
public final class DynamicTestTimeout implements InvocationInterceptor {
    /** The same value as in {@code junit-platform.properties}. */
    public static final Duration DEFAULT = Duration.ofMinutes(3);

    @Override
    public void interceptDynamicTest(
            Invocation<Void> test, DynamicTestInvocationContext details, ExtensionContext context) throws Throwable {
        if (context.getTags().contains(Slow.TAG)) {
            test.proceed();
        } else {
            Assertions.assertTimeout(DEFAULT, () -> test.proceed(), "annotate the test factory with @Slow");
        }
    }
}
