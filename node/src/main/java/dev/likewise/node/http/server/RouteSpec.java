package dev.likewise.node.http.server;

import io.netty.handler.codec.http.HttpMethod;
import java.util.function.Supplier;

/**
 * One entry of the routing table.
 *
 * @param method a GET also serves HEAD
 * @param template a path whose segments are literals or names in braces
 * @param media the media type of a successful response
 * @param body the kind of request body
 * @param exempt see {@link #exemptFromPrivateReads}
 */
public record RouteSpec(HttpMethod method, String template, Media media, BodyMode body, Route route, boolean exempt) {
    /** The kinds of request bodies. */
    public enum BodyMode {
        /** The body is skipped. A read has no use for one. */
        IGNORED(Media.NONE),
        /** No body, or an empty object. Other content would have no effect, so it is rejected. */
        NONE(Media.JSON),
        /** JSON, kept for {@link Request#body}. */
        JSON(Media.JSON),
        /** JSON that describes a read, so the request has no effect although it is a POST. */
        QUERY(Media.JSON),
        /** Newline-delimited JSON, also kept, with the larger size limit of batches. */
        LINES(Media.NDJSON);

        private final Media media;

        BodyMode(Media media) {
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

    public RouteSpec(HttpMethod method, String template, Media media, BodyMode body, Route route) {
        this(method, template, media, body, route, false);
    }

    /**
     * Returns a copy that accepts requests without a token even under {@code private-reads}. The route must reveal
     * nothing about posts or users, or else authenticate its client itself.
     */
    public RouteSpec exemptFromPrivateReads() {
        return new RouteSpec(method, template, media, body, route, true);
    }

    /** A GET that responds with JSON. */
    public static RouteSpec get(String template, Route route) {
        return new RouteSpec(HttpMethod.GET, template, Media.JSON, BodyMode.IGNORED, route);
    }

    /** A GET without parameters that responds with a record or a map. The supplier must not block. */
    public static RouteSpec show(String template, Supplier<?> body) {
        return get(template, (request, responder) -> responder.respond(Response.json(body.get())));
    }

    /** A GET that responds with another media type. */
    public static RouteSpec get(String template, Media media, Route route) {
        return new RouteSpec(HttpMethod.GET, template, media, BodyMode.IGNORED, route);
    }

    /** A read whose parameters are in a JSON body. */
    public static RouteSpec query(String template, Route route) {
        return new RouteSpec(HttpMethod.POST, template, Media.JSON, BodyMode.QUERY, route);
    }

    /** A write without a body. */
    public static RouteSpec change(HttpMethod method, String template, Route route) {
        return new RouteSpec(method, template, Media.JSON, BodyMode.NONE, route);
    }

    /** A write with a JSON body. */
    public static RouteSpec changeWithBody(HttpMethod method, String template, Route route) {
        return new RouteSpec(method, template, Media.JSON, BodyMode.JSON, route);
    }

    /** A write with a body of newline-delimited JSON. */
    public static RouteSpec changeWithLines(HttpMethod method, String template, Route route) {
        return new RouteSpec(method, template, Media.JSON, BodyMode.LINES, route);
    }
}
