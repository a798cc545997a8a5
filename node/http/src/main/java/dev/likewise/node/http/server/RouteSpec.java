package dev.likewise.node.http.server;

import io.netty.handler.codec.http.HttpMethod;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * One entry of the routing table.
 *
 * @param method a GET also serves HEAD
 * @param template a path whose segments are literals or names in braces
 * @param media the media type of a successful response
 * @param body the kind of request body
 * @param open see {@link #allowAnyone}
 * @param roles see {@link #allow}
 */
public record RouteSpec(
        HttpMethod method, String template, Media media, BodyMode body, Route route, boolean open, Set<Role> roles) {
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
        this(method, template, media, body, route, false, Set.of());
    }

    /**
     * Returns a copy that accepts requests without a token, on the admin port and under {@code private-reads}. The route
     * must reveal nothing about posts or users, or else authenticate its client itself.
     */
    public RouteSpec allowAnyone() {
        return new RouteSpec(method, template, media, body, route, true, roles);
    }

    /**
     * Returns a copy for these roles. Every route of the admin port that is not open must declare at least one. On the
     * public port, the route checks scopes itself, and the roles only select the callers for the audit log.
     */
    public RouteSpec allow(Role first, Role... others) {
        return new RouteSpec(method, template, media, body, route, open, EnumSet.of(first, others));
    }

    /** Returns one of the route's roles that a scope of the caller grants. */
    public Optional<Role> roleOf(Caller caller) {
        return roles.stream()
                .filter(role -> role.scopes().stream().anyMatch(caller::has))
                .findFirst();
    }

    /** Returns a copy with another handler. */
    public RouteSpec with(Route other) {
        return new RouteSpec(method, template, media, body, other, open, roles);
    }

    /** Returns a copy whose requests go to a handler that in turn calls this route. */
    public RouteSpec around(BiConsumer<Request, Responder> handler) {
        return with(new Route.Wrapper(route) {
            @Override
            public void handle(Request request, Responder responder) {
                handler.accept(request, responder);
            }
        });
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
