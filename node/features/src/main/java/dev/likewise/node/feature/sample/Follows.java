package dev.likewise.node.feature.sample;

import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.ElementRow;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** The users whom a viewer follows, best first. The cache and a gateway's query hold them as one string. */
final class Follows {
    /** The maximum number in a request, and the number that is read from the relation. */
    static final int MAX = 500;

    /** No id contains a control character. */
    private static final String SEPARATOR = "\n";

    private final List<String> users;
    private final long[] fingerprints;

    /** @param encoded a result of {@link #encode} or {@link #newestFirst} */
    Follows(String encoded) {
        users = encoded.lines().limit(MAX).toList();
        fingerprints = users.stream().mapToLong(Fingerprints::of).toArray();
    }

    static String encode(List<String> distinctUsers) {
        return String.join(SEPARATOR, distinctUsers);
    }

    /**
     * Encodes rows of the relation. The store orders those of the same time, as in an import, by user id, which this
     * undoes.
     */
    static String newestFirst(List<ElementRow> rows) {
        List<ElementRow> sorted = new ArrayList<>(rows);
        sorted.sort((a, b) -> {
            int byTime = b.time().compareTo(a.time());
            return byTime != 0 ? byTime : Long.compare(tieBreaker(a), tieBreaker(b));
        });
        StringJoiner users = new StringJoiner(SEPARATOR);
        for (ElementRow row : sorted) {
            users.add(row.subject().id());
        }
        return users.toString();
    }

    private static long tieBreaker(ElementRow row) {
        return SubjectHash.mix(
                31L * row.subject().id().hashCode() + row.element().hashCode());
    }

    /** Returns the first {@code max} of them who are among the likers. */
    List<Liker> among(Fingerprints likers, int max) {
        List<Liker> found = new ArrayList<>();
        for (int i = 0; i < fingerprints.length; i++) {
            int kind = likers.kindOf(fingerprints[i]);
            if (kind != Fingerprints.ABSENT) {
                found.add(Liker.followed(users.get(i), kind, i));
                if (found.size() == max) {
                    break;
                }
            }
        }
        return found;
    }

    List<String> users() {
        return users;
    }
}
