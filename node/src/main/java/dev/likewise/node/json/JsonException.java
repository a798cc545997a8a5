package dev.likewise.node.json;

/** A text is not JSON, or JSON of another shape than expected. */
public final class JsonException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public JsonException(String message) {
        super(message);
    }
}
