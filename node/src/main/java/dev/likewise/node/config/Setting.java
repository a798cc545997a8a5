package dev.likewise.node.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a component of a settings record. {@link NodeConfig} reads, checks and prints the setting from this, and {@code
 * docs/configuration.md} is made of it. A component of type {@code List} can be given several times; one of type {@code
 * Optional} has no default.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Setting {
    /** The name on the command line, without dashes. */
    String name();

    /** The default as text, or in words where it depends on the machine. Empty if there is none. */
    String value() default "";

    /** Of a number: the least and the greatest value. Their units say what the number is: a count, a size or a duration. */
    String range() default "";

    /** Of a text: the regular expression that it must match, or its words, separated by bars. */
    String pattern() default "";

    /** The allowed values in words, where type, range or pattern do not tell them. */
    String expected() default "";

    /** Whether operators can no longer change it. Code, and so tests, still can, by {@link NodeConfig#with}. */
    boolean fixed() default false;

    /** One or two sentences for operators. */
    String help() default "";
}
