package dev.likewise.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/**
 * Moves a test class or method from {@code mvn verify} to {@code mvn verify -Pfull}, and raises its timeout to ten
 * minutes.
 *
 * <p>Use it for a class that takes more than about two seconds, and for every test that has {@link Prerequisites}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag(Slow.TAG)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
public @interface Slow {
    /** The JUnit tag that the Maven profiles select. */
    String TAG = "slow";
}
