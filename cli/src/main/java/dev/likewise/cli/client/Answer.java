package dev.likewise.cli.client;

import dev.likewise.cli.shell.Failure;
import dev.likewise.node.json.JsonObject;
import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The answer of a node.
 *
 * @param url the URL that was called
 * @param region the node's region
 * @param node the node's name
 * @param session for the user's next call
 * @param body the JSON as the node sent it
 * @param value what was read from the body
 */
public record Answer<T>(URI url, String region, String node, Optional<String> session, JsonObject body, T value) {
    public <R> Answer<R> map(Function<T, R> function) {
        return new Answer<>(url, region, node, session, body, function.apply(value));
    }

    /** The node's name in tables and JSON, like {@code us/us-1}; its URL if it sent no name. */
    public String label() {
        return region.isEmpty() ? url.toString() : region + "/" + node;
    }

    /** The shortest names that tell the nodes apart: regions, else labels, else URLs. */
    public static List<String> labels(List<? extends Answer<?>> answers) {
        List<String> regions = answers.stream().map(Answer::region).toList();
        if (areDistinct(regions) && !regions.contains("")) {
            return regions;
        }
        List<String> labels = answers.stream().map(Answer::label).toList();
        return areDistinct(labels)
                ? labels
                : answers.stream().map(answer -> answer.url().toString()).toList();
    }

    private static boolean areDistinct(List<String> names) {
        return new HashSet<>(names).size() == names.size();
    }

    /** @throws Failure if two answers come from the same node, which would always agree with itself */
    public static <T> void requireDistinct(List<Answer<T>> answers, Function<Answer<T>, String> nameOf) {
        Map<String, URI> urls = new HashMap<>();
        for (Answer<T> answer : answers) {
            String name = nameOf.apply(answer);
            URI before = urls.put(name, answer.url());
            if (before != null) {
                throw Failure.usage(
                        before.equals(answer.url())
                                ? before + " is given twice: these are the same node"
                                : before + " and " + answer.url() + ": these are the same node, " + name);
            }
        }
    }

    /** The body, followed by the members {@code region} and {@code node}. */
    public Map<String, Object> bodyWithNode() {
        Map<String, Object> json = new LinkedHashMap<>(body.members());
        json.put("region", region);
        json.put("node", node);
        return json;
    }
}
