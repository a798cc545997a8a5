package dev.likewise.node.json;

/** Thrown when input is not valid JSON or does not have the expected structure. */
public final class JsonException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public JsonException(String message) {
        super(message);
    }
}
