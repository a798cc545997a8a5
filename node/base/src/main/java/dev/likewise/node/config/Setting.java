package dev.likewise.node.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a setting as a component of a record. Parsing, validation, {@code --print-config} and
 * {@code docs/reference/configuration.md} are all derived from this declaration.
 *
 * <p>A component of type {@code List} may be repeated, and one of type {@code Optional} has no default. A component
 * without this annotation is a nested section, that is, another record of settings.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@interface Setting {

    /** The {@link #pattern} for the name of a cluster, cell, region or node. */
    String ID = "[a-z0-9-]{1,32}";

    /** The name on the command line, without the leading dashes. */
    String name();

    /** What all processes must have in common. It has no default, so that every new setting needs a decision. */
    Agreement agree();

    /**
     * For a setting that restricts reads, the words that make a value less strict, starting with the one that publishes
     * most. A gateway does not use a node that is stricter than itself.
     */
    String[] lax() default {};

    /** The default value, or a description of it if it depends on the machine. Empty if there is no default. */
    String value() default "";

    /** The inclusive range of a number. The unit of its upper bound makes it a count, a size or a duration. */
    String range() default "";

    /** The regular expression that a string or the lower-case name of an enum constant must match. */
    String pattern() default "";

    /** A description of the allowed values, if the type, range or pattern is not self-explanatory. */
    String expected() default "";

    /** Whether the setting is hidden from operators. Tests can still change it with {@link NodeConfig#with}. */
    boolean fixed() default false;

    /** Whether a gateway rejects this setting, although it uses others of the same section. */
    boolean nodeOnly() default false;

    /** The documentation for operators. */
    String help() default "";
}
