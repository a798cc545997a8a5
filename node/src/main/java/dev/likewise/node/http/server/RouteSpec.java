package dev.likewise.node.http.server;

import io.netty.handler.codec.http.HttpMethod;

/**
 * One line of the routing table.
 *
 * @param method a GET also serves HEAD
 * @param template a path whose segments are literal or a name in braces
 * @param media the type of a successful answer
 * @param body the kind of body that the request has
 */
public record RouteSpec(HttpMethod method, String template, Media media, Body body, Route route) {
    /** The kinds of request bodies. */
    public enum Body {
        /** The body is skipped. A read has no use for one. */
        IGNORED(Media.NONE),
        /** No body, or an empty object. Other content would have no effect, so it is refused. */
        NONE(Media.JSON),
        /** JSON, kept for {@link Request#body}. */
        JSON(Media.JSON),
        /** Lines of JSON, kept too, with the larger limit of batches. */
        LINES(Media.NDJSON);

        private final Media media;

        Body(Media media) {
            this.media = media;
        }

        /** The required {@code Content-Type}. */
        Media media() {
            return media;
        }

        boolean isKept() {
            return this != IGNORED;
        }
    }

    public RouteSpec {
        if (!template.startsWith("/")) {
            throw new IllegalArgumentException("template: '" + template + "' (expected: a path)");
        }
    }

    /** A GET that answers JSON. */
    public static RouteSpec get(String template, Route route) {
        return new RouteSpec(HttpMethod.GET, template, Media.JSON, Body.IGNORED, route);
    }

    /** A GET that answers something else. */
    public static RouteSpec get(String template, Media media, Route route) {
        return new RouteSpec(HttpMethod.GET, template, media, Body.IGNORED, route);
    }

    /** A change without a body. */
    public static RouteSpec change(HttpMethod method, String template, Route route) {
        return new RouteSpec(method, template, Media.JSON, Body.NONE, route);
    }

    /** A change with a JSON body. */
    public static RouteSpec changeWithBody(HttpMethod method, String template, Route route) {
        return new RouteSpec(method, template, Media.JSON, Body.JSON, route);
    }

    /** A change with lines of JSON. */
    public static RouteSpec changeWithLines(HttpMethod method, String template, Route route) {
        return new RouteSpec(method, template, Media.JSON, Body.LINES, route);
    }
}
