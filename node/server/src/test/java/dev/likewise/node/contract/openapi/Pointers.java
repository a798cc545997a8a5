package dev.likewise.node.contract.openapi;

/** Builds JSON pointers (RFC 6901) as strings. */
final class Pointers {
    private Pointers() {}

    /** Appends one or more names to a pointer. */
    static String down(String pointer, String... names) {
        StringBuilder text = new StringBuilder(pointer);
        for (String name : names) {
            text.append('/').append(name.replace("~", "~0").replace("/", "~1"));
        }
        return text.toString();
    }
}
