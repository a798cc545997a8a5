package dev.likewise.node.contract.openapi;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A request and its response.
 *
 * @param name what the exchange tests
 * @param request what was sent
 * @param response what was received
 */
public record Exchange(String name, Request request, RecordedResponse response) {
    /**
     * A request as sent.
     *
     * @param template the path as written in the document; empty if it is undocumented
     * @param target path and query as sent
     * @param headers in order; names may occur more than once
     * @param body empty for none
     */
    public record Request(
            String method, String template, String target, List<Entry<String, String>> headers, String body) {
        /** Returns the documented name, such as {@code GET /v1/likes}. HEAD is undocumented, because GET implies it. */
        String operation() {
            return (method.equals("HEAD") ? "GET" : method) + " " + template;
        }

        /** The first value of a header. */
        Optional<String> header(String name) {
            return headers.stream()
                    .filter(field -> field.getKey().equalsIgnoreCase(name))
                    .map(Entry::getValue)
                    .findFirst();
        }
    }

    /**
     * A response as received.
     *
     * @param headers keyed by lower-case name
     */
    public record RecordedResponse(int status, Map<String, String> headers, String body) {
        String header(String name) {
            return headers.getOrDefault(name.toLowerCase(Locale.ROOT), "");
        }

        RecordedResponse with(String name, String value) {
            Map<String, String> more = new TreeMap<>(headers);
            more.put(name, value);
            return new RecordedResponse(status, more, body);
        }

        /** The media type without its parameters; empty for none. */
        String media() {
            return header("content-type").split(";", 2)[0].trim();
        }
    }

    boolean isHead() {
        return request.method().equals("HEAD");
    }

    /** Returns whether the server accepted the request as valid. */
    boolean isAccepted() {
        return response.status() < 400;
    }

    /**
     * Returns variants of this exchange whose response has another status, media type or header, or an extra member in
     * one object.
     */
    public List<Exchange> withAdditions() {
        List<Exchange> all = new ArrayList<>();
        all.add(with(new RecordedResponse(299, response.headers(), response.body())));
        all.add(with(response.with("content-type", "text/surprise")));
        all.add(with(response.with("surprise", "yes")));
        // A schema may contain anything, because it is a separate document with its own tests.
        boolean objects = response.media().endsWith("json") && !response.media().endsWith("schema+json");
        String body = isHead() || !objects ? "" : response.body();
        for (int brace = body.indexOf('{'); brace >= 0; brace = body.indexOf('{', brace + 1)) {
            String comma = body.charAt(brace + 1) == '}' ? "" : ",";
            String more = body.substring(0, brace) + "{\"surprise\":[[]]" + comma + body.substring(brace + 1);
            all.add(with(new RecordedResponse(response.status(), response.headers(), more)));
        }
        return all;
    }

    private Exchange with(RecordedResponse other) {
        return new Exchange(name, request, other);
    }

    @Override
    public String toString() {
        return name + ": " + request.method() + " " + request.target() + " → " + response.status();
    }
}
