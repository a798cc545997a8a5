package dev.likewise.cli.dump;

/** A row cannot be imported, for a reason that usually affects many rows and has one remedy for all of them. */
final class Rejection extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String remedy;

    Rejection(String reason, String remedy) {
        super(reason);
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }
}
