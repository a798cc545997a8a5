package dev.likewise.common;

import java.util.regex.Pattern;

/** Quoting for the commands that messages suggest. */
public final class ShellWords {
    private static final Pattern PLAIN = Pattern.compile("[\\w./:=@%,+-]+");

    private ShellWords() {}

    /** Quotes a value as one word for a POSIX shell. */
    public static String quoted(Object word) {
        String text = word.toString();
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
