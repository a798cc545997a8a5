package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Text;

/** A row cannot be imported, for a reason that usually affects many rows and has one remedy for all of them. */
final class Rejection extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN_WIDTH = 40;

    private final String remedy;

    Rejection(String reason, String remedy) {
        super(reason);
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }

    /** A value from a file, quoted and shortened for a message. */
    static String shown(String value) {
        return "'" + Text.truncate(Text.printable(value), SHOWN_WIDTH) + "'";
    }
}
