package dev.likewise.node.feature.sample;

import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.ElementRow;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/**
 * The users whom a viewer follows, best first. They stay in one string, as in a {@link SampleQuery}, because a page
 * needs few of the ids themselves. Not thread-safe.
 */
final class Follows {
    /** The maximum number in a request, and the number that is read from the relation. */
    static final int MAX = 500;

    /** No id contains a control character. */
    private static final char SEPARATOR = '\n';

    private final String encoded;
    private final int[] starts = new int[MAX + 1];
    private final long[] fingerprints = new long[MAX];
    private int size;
    private List<String> users;

    Follows(String encoded) {
        this.encoded = encoded;
        while (size < MAX && starts[size] < encoded.length()) {
            int separator = encoded.indexOf(SEPARATOR, starts[size]);
            int end = separator < 0 ? encoded.length() : separator;
            fingerprints[size] = Fingerprints.of(encoded, starts[size], end);
            starts[++size] = end + 1;
        }
    }

    static String encode(List<String> distinctUsers) {
        return String.join(String.valueOf(SEPARATOR), distinctUsers);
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
        StringJoiner users = new StringJoiner(String.valueOf(SEPARATOR));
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
        for (int i = 0; i < size; i++) {
            int kind = likers.kindOf(fingerprints[i]);
            if (kind != Fingerprints.ABSENT) {
                found.add(Liker.followed(user(i), kind, i));
                if (found.size() == max) {
                    break;
                }
            }
        }
        return found;
    }

    List<String> users() {
        if (users == null) {
            users = IntStream.range(0, size).mapToObj(this::user).toList();
        }
        return users;
    }

    private String user(int index) {
        return encoded.substring(starts[index], starts[index + 1] - 1);
    }
}
