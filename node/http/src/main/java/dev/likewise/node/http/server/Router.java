package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Problems.ProtocolError;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The routing table, as a tree of path segments. Segments are compared as they are written, before any decoding, so that an
 * id may hold a slash as {@code %2F}. Built once, then read by all threads.
 */
public final class Router {
    private static final int PARAMETERS_MAX = 4;
    private static final Match WHOLE_SERVER = new Match(new Resource("*"), List.of());

    private final Node root = new Node();

    public Router(List<RouteSpec> specs) {
        specs.forEach(this::add);
    }

    private void add(RouteSpec spec) {
        Node node = root;
        for (String segment : spec.template().substring(1).split("/", -1)) {
            node = segment.startsWith("{") ? node.parameter() : node.literal(segment);
        }
        if (node.resource == null) {
            node.resource = new Resource(spec.template());
        }
        if (!node.resource.template().equals(spec.template())) {
            throw new IllegalArgumentException(spec.template() + ": parameter names differ from an earlier route");
        }
        node.resource.add(spec);
    }

    /** Returns {@code null} if no route has this path. */
    Match find(String path) {
        if (path.equals("*")) {
            return WHOLE_SERVER;
        }
        List<String> raw = new ArrayList<>(PARAMETERS_MAX);
        Node node = root;
        int from = 1;
        while (node != null && from <= path.length()) {
            int slash = path.indexOf('/', from);
            int to = slash < 0 ? path.length() : slash;
            node = node.next(path.substring(from, to), raw);
            from = to + 1;
        }
        return node == null || node.resource == null ? null : new Match(node.resource, raw);
    }

    /** The resource of a path, and the path's parameters in order, still encoded. */
    record Match(Resource resource, List<String> rawParameters) {}

    private static final class Node {
        private final Map<String, Node> literals = new HashMap<>();
        private Node parameter;
        private Resource resource;

        Node literal(String segment) {
            return literals.computeIfAbsent(segment, s -> new Node());
        }

        Node parameter() {
            if (parameter == null) {
                parameter = new Node();
            }
            return parameter;
        }

        Node next(String segment, List<String> raw) {
            Node next = literals.get(segment);
            if (next == null && parameter != null) {
                raw.add(segment);
                return parameter;
            }
            return next;
        }
    }

    /** All routes of one path template. */
    static final class Resource {
        private final String template;
        private final List<String> parameters = new ArrayList<>();
        private final Map<HttpMethod, RouteSpec> specs = new HashMap<>();
        private final List<String> methods = new ArrayList<>();
        private String allow = "OPTIONS";

        Resource(String template) {
            this.template = template;
            for (String segment : template.split("/", -1)) {
                if (segment.startsWith("{")) {
                    parameters.add(segment.substring(1, segment.length() - 1));
                }
            }
        }

        void add(RouteSpec spec) {
            put(spec.method(), spec);
            if (spec.method().equals(HttpMethod.GET)) {
                put(HttpMethod.HEAD, spec);
            }
            allow = String.join(", ", methods) + ", OPTIONS";
        }

        private void put(HttpMethod method, RouteSpec spec) {
            if (specs.put(method, spec) != null) {
                throw new IllegalArgumentException(method + " " + template + ": duplicate route");
            }
            methods.add(method.name());
        }

        /** @throws ServiceException 405 if no route has this method */
        RouteSpec spec(HttpMethod method) {
            RouteSpec spec = specs.get(method);
            if (spec == null) {
                throw new HttpException(
                                ProtocolError.METHOD_NOT_ALLOWED,
                                (method.name().length() <= 16 ? method.name() : "the method") + ": not here (expected: "
                                        + allow + ")")
                        .withHeader("Allow", allow);
            }
            return spec;
        }

        /** The methods for {@code Allow}. */
        String allow() {
            return allow;
        }

        String template() {
            return template;
        }

        /** Returns the index of a parameter among the path's raw parameters, or -1. */
        int indexOf(String parameter) {
            return parameters.indexOf(parameter);
        }
    }
}
