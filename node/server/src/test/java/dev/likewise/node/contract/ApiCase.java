package dev.likewise.node.contract;

import dev.likewise.node.testing.RunningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A request and its expected outcome.
 *
 * @param name what distinguishes this case
 * @param node creates the node to call
 * @param given prepares that node
 * @param call the request
 * @param outcome the expected response
 */
public record ApiCase(
        String name, Supplier<RunningNode> node, Consumer<RunningNode> given, Call call, Outcome outcome) {
    /**
     * A request.
     *
     * @param admin whether it goes to the admin port
     * @param template the path as written in {@code openapi.yaml}; empty if it is undocumented
     * @param target path and query as sent
     * @param body empty for none
     */
    public record Call(
            boolean admin,
            String method,
            String template,
            String target,
            List<Entry<String, String>> headers,
            String body) {}

    /**
     * An expected response.
     *
     * @param problem the problem's slug, empty for none
     * @param field the parameter, header or member that the problem must name; empty for any or none
     */
    public record Outcome(int status, String problem, String field) {}

    /** Creates a minimal request that expects 200. */
    public static ApiCase of(String name, String method, String template, String target) {
        boolean admin = template.startsWith("/v1/admin/")
                || List.of("/healthz", "/readyz", "/metrics").contains(template);
        Call call = new Call(admin, method, template, target, List.of(), "");
        return new ApiCase(name, RunningNode::new, untouched -> {}, call, new Outcome(200, "", ""));
    }

    /** Returns the operation's name, such as {@code GET /v1/likes}. */
    public String operation() {
        return call.method + " " + call.template;
    }

    public ApiCase named(String other) {
        return new ApiCase(other, node, given, call, outcome);
    }

    /** Runs the case on a node with other settings. */
    ApiCase on(Supplier<RunningNode> other) {
        return new ApiCase(name, other, given, call, outcome);
    }

    /** Adds a step to the preparation of the node. */
    public ApiCase after(Consumer<RunningNode> more) {
        return new ApiCase(name, node, given.andThen(more), call, outcome);
    }

    private ApiCase withCall(Call other) {
        return new ApiCase(name, node, given, other, outcome);
    }

    /** Sends the request to the admin port, for an operation that both ports serve. */
    ApiCase onAdminPort() {
        return withCall(new Call(true, call.method, call.template, call.target, call.headers, call.body));
    }

    ApiCase by(String method) {
        return withCall(new Call(call.admin, method, call.template, call.target, call.headers, call.body));
    }

    public ApiCase to(String target) {
        return withCall(new Call(call.admin, call.method, call.template, target, call.headers, call.body));
    }

    /** Marks the method or path as one that is not in the document. */
    ApiCase undocumented() {
        return withCall(new Call(call.admin, call.method, "", call.target, call.headers, call.body));
    }

    /** Sets a header, replacing any of the same name. */
    public ApiCase with(String header, String value) {
        List<Entry<String, String>> headers = new ArrayList<>(call.headers);
        headers.removeIf(field -> field.getKey().equals(header));
        headers.add(Map.entry(header, value));
        return withCall(new Call(call.admin, call.method, call.template, call.target, headers, call.body));
    }

    ApiCase without(String header) {
        List<Entry<String, String>> headers = call.headers.stream()
                .filter(field -> !field.getKey().equals(header))
                .toList();
        return withCall(new Call(call.admin, call.method, call.template, call.target, headers, call.body));
    }

    /** Sets the body and its media type. */
    ApiCase sending(String media, String body) {
        Call sending = new Call(call.admin, call.method, call.template, call.target, call.headers, body);
        return withCall(sending).with("Content-Type", media);
    }

    ApiCase sendingJson(String json) {
        return sending("application/json", json);
    }

    ApiCase gives(int status) {
        return new ApiCase(name, node, given, call, new Outcome(status, "", ""));
    }

    /** Expects a problem. */
    public ApiCase rejected(int status, String slug) {
        return rejected(status, slug, "");
    }

    /** Expects a problem that names a parameter, header or member. */
    public ApiCase rejected(int status, String slug, String field) {
        return new ApiCase(name, node, given, call, new Outcome(status, slug, field));
    }

    /** Expects 400 because a parameter, header or member is invalid. */
    ApiCase rejectedFor(String field) {
        return rejected(400, "bad-request", field);
    }

    @Override
    public String toString() {
        return operation() + ", " + name + " is " + outcome.status;
    }
}
