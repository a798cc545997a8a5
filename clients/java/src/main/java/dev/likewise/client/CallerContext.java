package dev.likewise.client;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads the headers that connect a call to the application's own trace and request; see {@link Likewise.Builder#context}. */
record CallerContext(Consumer<Map<String, String>> injector) {
    static final CallerContext NONE = new CallerContext(headers -> {});

    private static final System.Logger LOG = System.getLogger(Likewise.class.getName());

    /** A propagator may add others, such as {@code baggage}, which nodes do not use and which can be personal data. */
    private static final List<String> SENT = List.of("traceparent", "tracestate", Request.ID_HEADER);

    private static final Pattern VALUE = Pattern.compile("[ -~]{1,512}");

    /** Returns the headers for the current thread. A fault in the application's tracing does not fail its call. */
    Map<String, String> capture() {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        try {
            injector.accept(headers);
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "The context of a call could not be read", e);
        }
        headers.entrySet()
                .removeIf(header -> SENT.stream().noneMatch(header.getKey()::equalsIgnoreCase)
                        || header.getValue() == null
                        || !VALUE.matcher(header.getValue()).matches());
        return headers;
    }
}
