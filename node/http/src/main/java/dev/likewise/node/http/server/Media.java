package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Problems.ProtocolError;
import java.util.List;
import java.util.Locale;

/** The media types of bodies, and how {@code Accept} selects them (RFC 9110, section 12.5.1). */
public enum Media {
    /** No body. */
    NONE(""),
    JSON("application/json"),
    /** One JSON object per line. */
    NDJSON("application/x-ndjson"),
    /** Server-sent events. */
    EVENTS("text/event-stream"),
    /** JSON Schema. */
    SCHEMA("application/schema+json"),
    BYTES("application/octet-stream"),
    YAML("application/yaml"),
    JAVASCRIPT("text/javascript"),
    HTML("text/html"),
    CSS("text/css"),
    SVG("image/svg+xml"),
    /** Plain text, also Prometheus' format before OpenMetrics. */
    TEXT("text/plain"),
    OPEN_METRICS("application/openmetrics-text");

    private static final int ITSELF = 2;

    private final String type;
    private final String wildcard;

    Media(String type) {
        this.type = type;
        this.wildcard = type.split("/", 2)[0] + "/*";
    }

    /** The media type, without parameters. */
    public String type() {
        return type;
    }

    /** @throws ServiceException 415 if a request's {@code Content-Type} is {@code null} or not this type */
    public void require(String contentType) {
        String sent = contentType == null ? "" : contentType.split(";", 2)[0].trim();
        if (!sent.equalsIgnoreCase(type)) {
            String detail =
                    "Content-Type: " + (sent.isEmpty() ? "missing" : "unsupported") + " (expected: " + type + ")";
            throw new HttpException(ProtocolError.UNSUPPORTED_MEDIA_TYPE, "Content-Type", detail)
                    .withHeader("Accept", type);
        }
    }

    /**
     * The weight that the most specific matching range gives this type.
     *
     * @param weight from 0 (not acceptable) to 1
     */
    private record Verdict(int specific, double weight, boolean anyRange) {}

    /** Whether these {@code Accept} headers allow this type. */
    boolean isAllowedBy(List<String> fields) {
        if (fields.isEmpty() || this == Media.NONE) {
            return true;
        }
        // These two are what almost all clients send.
        if (fields.size() == 1 && (fields.get(0).equals("*/*") || fields.get(0).equals(type))) {
            return true;
        }
        Verdict verdict = verdict(fields);
        // An empty header imposes no restriction.
        return verdict.weight > 0 || !verdict.anyRange;
    }

    /** Whether these {@code Accept} headers give this type a higher weight, or the same weight by a more specific range. */
    boolean isPreferredTo(Media other, List<String> fields) {
        Verdict own = verdict(fields);
        Verdict rival = other.verdict(fields);
        return own.weight > rival.weight
                || (own.weight > 0 && own.weight == rival.weight && own.specific > rival.specific);
    }

    private Verdict verdict(List<String> fields) {
        int best = -1;
        double weight = 0;
        boolean anyRange = false;
        for (String field : fields) {
            for (String range : field.split(",", -1)) {
                String[] parts = range.trim().toLowerCase(Locale.ROOT).split(";", -1);
                String name = parts[0].trim();
                anyRange |= !name.isEmpty();
                int specific = specificity(name);
                if (specific > best) {
                    best = specific;
                    weight = weight(parts);
                }
            }
        }
        return new Verdict(best, weight, anyRange);
    }

    private int specificity(String range) {
        if (range.equals(type)) {
            return ITSELF;
        }
        if (range.equals(wildcard)) {
            return 1;
        }
        return range.equals("*/*") ? 0 : -1;
    }

    /** The {@code q} parameter of a range. A missing or malformed one counts as 1. */
    private static double weight(String[] parts) {
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].trim();
            if (parameter.startsWith("q=")) {
                String value = parameter.substring(2).trim();
                return value.matches("0(\\.[0-9]{0,3})?") ? Double.parseDouble(value) : 1;
            }
        }
        return 1;
    }
}
