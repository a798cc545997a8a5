package dev.likewise.node.text;

import dev.likewise.crdt.SubjectHash;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sites, phone numbers and messenger ids to which a text sends its reader, as hashes. A spammer can vary everything
 * else. Only what is unmistakable counts, because a crowd also writes "100000 subscribers" and "Node.js". Immutable.
 */
final class Destinations {
    private static final int MAX = 16;

    /** A name without a scheme or a path counts only with one of these endings. */
    private static final Set<String> TOP_LEVEL_DOMAINS = Stream.concat(
                    Stream.of(Locale.getISOCountries()).map(country -> country.toLowerCase(Locale.ROOT)),
                    Stream.of("uk eu com net org info biz app xyz top vip club shop site store online example"
                            .split(" ", -1)))
            .collect(Collectors.toUnmodifiableSet());

    /** An IPv4 address, or a host name without the subdomains, which its owner can multiply. */
    private static final Pattern SITE = Pattern.compile("^[0-9.]++$|(?<![^.])[^.]++(?:\\.(?:com?|org|net))?\\.[^.]++$");

    private static final Pattern CONTACT = Pattern.compile("\\p{Nd}(?:[ -]?\\p{Nd}){8,14}|(?<=[a-z_])\\d{5,}");

    private final long[] hashes;

    private Destinations(long[] hashes) {
        this.hashes = hashes;
    }

    /**
     * @param text in lowercase
     * @param links the text's candidates for links, each with its host in group 1
     */
    static Destinations of(String text, List<MatchResult> links) {
        // The digits of a link are not a phone number.
        StringBuilder rest = new StringBuilder(text);
        links.forEach(link -> rest.replace(link.start(), link.end(), ".".repeat(link.end() - link.start())));
        return new Destinations(Stream.concat(
                        links.stream().filter(Destinations::isLink).map(link -> siteOf(link.group(1))),
                        CONTACT.matcher(rest)
                                .results()
                                .map(number -> number.group().replaceAll("[ -]", "")))
                .distinct()
                .limit(MAX)
                .mapToLong(SubjectHash::of)
                .sorted()
                .toArray());
    }

    private static boolean isLink(MatchResult link) {
        String host = link.group(1);
        return link.group().length() > host.length()
                || TOP_LEVEL_DOMAINS.contains(host.substring(host.lastIndexOf('.') + 1));
    }

    private static String siteOf(String host) {
        Matcher site = SITE.matcher(host);
        return site.find() ? site.group() : host;
    }

    boolean isEmpty() {
        return hashes.length == 0;
    }

    boolean overlap(Destinations other) {
        return Arrays.stream(hashes).anyMatch(hash -> Arrays.binarySearch(other.hashes, hash) >= 0);
    }

    /** Equal destinations have equal strings. */
    @Override
    public String toString() {
        return Arrays.toString(hashes);
    }
}
