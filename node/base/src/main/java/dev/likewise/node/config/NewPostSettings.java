package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;
import static dev.likewise.node.config.Agreement.VALUE;

import com.google.re2j.Pattern;
import java.util.Optional;

/** Limits which posts end users may create, and how many. */
public record NewPostSettings(
        @Setting(
                name = "new-post-pattern",
                agree = VALUE,
                pattern = ".{1,1024}",
                expected = "a regular expression in RE2 syntax, like post-[0-9]+",
                help = "End users can like, view or comment on an unknown post only if its whole id matches"
                        + " this expression. Without it, they can use any id.")
        Optional<String> idPattern,

        @Setting(
                name = "rate-new-posts",
                agree = LOCAL,
                value = "60",
                range = "0 to 1000000",
                help = "Unknown posts per minute that the end users of one IPv4 address or IPv6 /64 may"
                        + " write to; 0 for no limit. The burst size is what 1,000 seconds allow, and all visitors"
                        + " together get 100 times the rate. Defaults to 0 if rate-address is 0.")
        int addressPerMinute) {

    /** No pattern and no limits, which is the default with {@code auth none}. */
    public static final NewPostSettings OFF = SettingValues.defaults(NewPostSettings.class);

    public int addressBurst() {
        return addressPerMinute * 1_000 / 60;
    }

    /** Returns the rate of all visitors together. */
    public int totalPerMinute() {
        return 100 * addressPerMinute;
    }

    /** Whether any write to an unknown post can be rejected. */
    public boolean isOn() {
        return idPattern.isPresent() || addressPerMinute > 0;
    }

    /**
     * Compiles {@link #idPattern}. RE2 matches in linear time, whereas {@code java.util.regex} backtracks, so that a
     * hostile id of 128 bytes could occupy an event loop indefinitely.
     *
     * @throws com.google.re2j.PatternSyntaxException if the expression is not valid
     */
    public Optional<Pattern> compiledPattern() {
        return idPattern.map(Pattern::compile);
    }
}
