package dev.likewise.node.json;

import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.Locale;

/** Serializes the output of commands. */
public final class JsonText {
    private JsonText() {}

    public static String of(Object value) {
        return Json.text(value);
    }

    public static String time(Instant instant) {
        return Json.time(instant);
    }

    /** Returns the JSON name of a record component. */
    static String name(RecordComponent component) {
        return component
                .getName()
                .replaceFirst("Millis$", "Ms")
                .replaceFirst("Micros$", "Us")
                .replaceAll("([A-Z])", "_$1")
                .toLowerCase(Locale.ROOT);
    }
}
