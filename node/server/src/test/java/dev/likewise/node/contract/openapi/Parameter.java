package dev.likewise.node.contract.openapi;

/**
 * A parameter of an operation.
 *
 * @param name as the document writes it
 * @param in {@code path}, {@code query} or {@code header}
 * @param required whether each request needs it
 * @param pointer where it is described
 */
public record Parameter(String name, String in, boolean required, String pointer) {
    String schema() {
        return Pointers.down(pointer, "schema");
    }

    /** Returns whether the parameter has this location and name. Header names are case-insensitive. */
    boolean isNamed(String place, String other) {
        return in.equals(place) && (place.equals("header") ? name.equalsIgnoreCase(other) : name.equals(other));
    }
}
