package dev.likewise.node.prometheus;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A parsed {@code /metrics} response in the Prometheus text format. */
public final class Scrape {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Pattern SAMPLE = Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\\{(.*)})? (\\S+)");
    private static final Pattern LABEL = Pattern.compile("([a-zA-Z_][a-zA-Z0-9_]*)=\"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern HELP = Pattern.compile("# HELP (\\S+) (.*)");
    /** The suffixes of the series that make up a histogram. */
    private static final Set<String> SUFFIXES = Set.of("_bucket", "_count", "_sum");

    /** One line of the response. */
    public record Sample(String name, SortedMap<String, String> labels, double value) {}

    private final String text;
    private final List<Sample> samples = new ArrayList<>();
    private final Map<String, String> types = new LinkedHashMap<>();
    private final Map<String, String> helps = new LinkedHashMap<>();

    private Scrape(String text) {
        this.text = text;
        text.lines().forEach(this::read);
    }

    private void read(String line) {
        Matcher type = TYPE.matcher(line);
        Matcher help = HELP.matcher(line);
        Matcher sample = SAMPLE.matcher(line);
        if (type.matches()) {
            types.put(type.group(1), type.group(2));
        } else if (help.matches()) {
            helps.put(help.group(1), help.group(2));
        } else if (sample.matches()) {
            SortedMap<String, String> labels = new TreeMap<>();
            Matcher label = LABEL.matcher(sample.group(2) == null ? "" : sample.group(2));
            while (label.find()) {
                labels.put(label.group(1), label.group(2));
            }
            samples.add(new Sample(
                    sample.group(1), labels, Double.parseDouble(sample.group(3).replace("Inf", "Infinity"))));
        } else {
            throw new AssertionError("malformed line in the scrape: " + line);
        }
    }

    /** Scrapes a node. */
    public static Scrape of(InetSocketAddress admin) {
        return new Scrape(get(admin, "/metrics").body());
    }

    /**
     * Sends a GET request to an admin port.
     *
     * @param headers alternating names and values
     */
    public static HttpResponse<String> get(InetSocketAddress admin, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + admin.getPort() + path));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError(path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Returns the raw response body. */
    public String text() {
        return text;
    }

    /** Returns all samples. */
    public List<Sample> samples() {
        return samples;
    }

    /** Returns the type of each metric family. */
    public Map<String, String> types() {
        return types;
    }

    /** Returns the help text of each metric family. */
    public Map<String, String> helps() {
        return helps;
    }

    /** Returns the names that a query can use. For a histogram, these are the names of its series. */
    public SortedSet<String> names() {
        return samples.stream().map(Sample::name).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the label names of a metric family, except {@code le}. */
    public SortedSet<String> labels(String family) {
        return samples.stream()
                .filter(sample -> sample.name().equals(family)
                        || SUFFIXES.stream().anyMatch(suffix -> sample.name().equals(family + suffix)))
                .flatMap(sample -> sample.labels().keySet().stream())
                .filter(label -> !label.equals("le"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the sum of the samples with this name and these labels, or 0 if there are none.
     *
     * @param labels alternating names and values
     */
    public double sum(String name, String... labels) {
        return matching(name, labels).stream().mapToDouble(Sample::value).sum();
    }

    /** Returns the samples with this name and these labels. */
    public List<Sample> matching(String name, String... labels) {
        return samples.stream()
                .filter(sample -> sample.name().equals(name))
                .filter(sample -> {
                    boolean has = true;
                    for (int i = 0; i < labels.length; i += 2) {
                        has &= labels[i + 1].equals(sample.labels().get(labels[i]));
                    }
                    return has;
                })
                .toList();
    }
}
