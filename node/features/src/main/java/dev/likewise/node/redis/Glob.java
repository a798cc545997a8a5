package dev.likewise.node.redis;

/**
 * A glob pattern for {@code PSUBSCRIBE} or {@code SSCAN}, which supports {@code * ? [a-c] [^a]} and backslash escapes.
 * Matching time is bounded by the product of the pattern and input lengths, whereas a regular expression could take
 * much longer.
 */
record Glob(String pattern) {
    private static final int BYTES_MAX = 256;
    private static final int MISMATCH = -1;

    Glob {
        if (pattern.length() > BYTES_MAX) {
            throw RedisError.tooLarge("a pattern may have at most " + BYTES_MAX + " bytes");
        }
    }

    boolean matches(String word) {
        int at = 0;
        int afterStar = MISMATCH;
        int starMatchEnd = 0;
        int i = 0;
        while (i < word.length() || at < pattern.length()) {
            if (has(at, '*')) {
                afterStar = ++at;
                starMatchEnd = i;
                continue;
            }
            at = i < word.length() && at < pattern.length() ? match(at, word.charAt(i++)) : MISMATCH;
            if (at == MISMATCH) {
                if (afterStar == MISMATCH || starMatchEnd == word.length()) {
                    return false;
                }
                at = afterStar;
                i = ++starMatchEnd;
            }
        }
        return true;
    }

    /** Returns the index after the pattern element at {@code start} if it matches, and otherwise {@code MISMATCH}. */
    private int match(int start, char c) {
        if (has(start, '[')) {
            return matchClass(start + 1, c);
        }
        int at = unescaped(start);
        return has(start, '?') || has(at, c) ? at + 1 : MISMATCH;
    }

    private int matchClass(int start, char c) {
        boolean negated = has(start, '^');
        boolean found = false;
        int at = negated ? start + 1 : start;
        while (at < pattern.length() && !has(at, ']')) {
            int first = unescaped(at);
            int last = has(first + 1, '-') && first + 2 < pattern.length() ? first + 2 : first;
            found |= c >= pattern.charAt(first) && c <= pattern.charAt(last);
            at = last + 1;
        }
        return found == negated ? MISMATCH : at + 1;
    }

    private int unescaped(int at) {
        return has(at, '\\') && at + 1 < pattern.length() ? at + 1 : at;
    }

    private boolean has(int at, char c) {
        return at < pattern.length() && pattern.charAt(at) == c;
    }
}
