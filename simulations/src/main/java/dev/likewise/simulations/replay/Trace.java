package dev.likewise.simulations.replay;

import dev.likewise.cli.dump.IdDamage;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Recorded taps, in order. Users, posts and taps are numbered from 0 in order of appearance. Immutable once read. */
final class Trace {
    private final Names users = new Names();
    private final Names posts = new Names();

    // Arrays, not an object for each tap: a trace can have millions of taps.
    private int[] userOf = new int[1024];
    private int[] postOf = new int[1024];
    private boolean[] isLike = new boolean[1024];
    private int[] lineOf = new int[1024];
    private int taps;

    /**
     * @param trustsIds whether to accept ids that look damaged
     * @throws Failure if the file cannot be read or a line is not a tap; names the line
     */
    static Trace read(Path file, boolean trustsIds) {
        TraceReader reader = new TraceReader(file, trustsIds);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            return reader.read(in);
        } catch (IOException e) {
            throw Failure.usage("cannot read " + file + " (" + Failure.fileReason(e) + "): check its name", e);
        }
    }

    void add(int line, String user, String post, boolean like) {
        if (taps == userOf.length) {
            grow(2 * taps);
        }
        userOf[taps] = users.numberOf(user);
        postOf[taps] = posts.numberOf(post);
        isLike[taps] = like;
        lineOf[taps] = line;
        taps++;
    }

    private void grow(int length) {
        userOf = Arrays.copyOf(userOf, length);
        postOf = Arrays.copyOf(postOf, length);
        isLike = Arrays.copyOf(isLike, length);
        lineOf = Arrays.copyOf(lineOf, length);
    }

    int taps() {
        return taps;
    }

    int users() {
        return users.names.size();
    }

    List<String> posts() {
        return Collections.unmodifiableList(posts.names);
    }

    int userOf(int tap) {
        return userOf[tap];
    }

    int postOf(int tap) {
        return postOf[tap];
    }

    boolean isLike(int tap) {
        return isLike[tap];
    }

    /** The line of the file, from 1. */
    int lineOf(int tap) {
        return lineOf[tap];
    }

    String user(int number) {
        return users.names.get(number);
    }

    String post(int number) {
        return posts.names.get(number);
    }

    /** A key for the tap's pair of user and post. */
    long pairOf(int tap) {
        return ((long) userOf[tap] << 32) | postOf[tap];
    }

    /** Gives each name a number. */
    private static final class Names {
        private final List<String> names = new ArrayList<>();
        private final Map<String, Integer> numbers = new HashMap<>();

        int numberOf(String name) {
            Integer number = numbers.get(name);
            if (number == null) {
                number = names.size();
                numbers.put(name, number);
                names.add(name);
            }
            return number;
        }
    }

    /**
     * The expected result of a trace, from the file alone: each user's last tap on a post wins.
     *
     * @param pairs distinct pairs of user and post
     * @param livePairs pairs that end with a like
     * @param likes the count of each post, in order of appearance, including zeros
     */
    record Outcome(long pairs, long livePairs, Map<String, Long> likes) {
        static Outcome of(Trace trace) {
            Map<Long, Integer> last = new HashMap<>();
            for (int tap = 0; tap < trace.taps(); tap++) {
                last.put(trace.pairOf(tap), tap);
            }
            long[] counts = new long[trace.posts().size()];
            long live = 0;
            for (int tap : last.values()) {
                if (trace.isLike(tap)) {
                    counts[trace.postOf(tap)]++;
                    live++;
                }
            }
            Map<String, Long> likes = new LinkedHashMap<>();
            for (int post = 0; post < counts.length; post++) {
                likes.put(trace.post(post), counts[post]);
            }
            return new Outcome(last.size(), live, likes);
        }
    }

    /**
     * Reads UTF-8 with one tap per line: {@code ts_ms,user,post,action}. The action is {@code like} or {@code unlike}.
     * The first line may be this heading. There is no quoting, so ids have no commas.
     */
    private static final class TraceReader {
        private static final String HEADING = "ts_ms,user,post,action";
        private static final int LINE_BYTES_MAX = 4096;
        private static final String BYTE_ORDER_MARK = "\uFEFF";

        private final Path file;
        private final Trace trace = new Trace();
        private final boolean trustsIds;
        private long[] millisOf = new long[1024];
        private boolean sorted = true;
        private int line;

        private TraceReader(Path file, boolean trustsIds) {
            this.file = file;
            this.trustsIds = trustsIds;
        }

        private Trace read(InputStream in) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (int b = in.read(); b >= 0; b = in.read()) {
                if (b == '\n') {
                    take(bytes);
                } else {
                    bytes.write(b);
                    if (bytes.size() > LINE_BYTES_MAX) {
                        line++;
                        throw bad("longer than " + LINE_BYTES_MAX + " bytes");
                    }
                }
            }
            take(bytes);
            if (trace.taps() == 0) {
                throw Failure.usage(file + " holds no taps (expected: lines of " + HEADING + ")");
            }
            if (!sorted) {
                requireOrderWithinPairs();
            }
            return trace;
        }

        /** The last line of a user and a post decides, so it must also be their latest tap. */
        private void requireOrderWithinPairs() {
            Map<Long, Integer> previous = new HashMap<>();
            for (int tap = 0; tap < trace.taps(); tap++) {
                Integer before = previous.put(trace.pairOf(tap), tap);
                if (before != null && millisOf[tap] < millisOf[before]) {
                    line = trace.lineOf(tap);
                    throw bad("ts_ms: earlier than line " + trace.lineOf(before)
                            + " of the same user and post (expected: a file that is sorted by ts_ms)");
                }
            }
        }

        private void take(ByteArrayOutputStream bytes) {
            line++;
            String text = decoded(bytes.toByteArray());
            bytes.reset();
            if (line == 1 && text.startsWith(BYTE_ORDER_MARK)) {
                text = text.substring(1);
            }
            if (text.endsWith("\r")) {
                text = text.substring(0, text.length() - 1);
            }
            if (!text.isEmpty() && !(line == 1 && text.equals(HEADING))) {
                take(text);
            }
        }

        private void take(String text) {
            String[] fields = text.split(",", -1);
            if (fields.length != 4) {
                throw bad(fields.length + " fields (expected: " + HEADING + ")");
            }
            if (!fields[0].matches("[0-9]{1,18}")) {
                throw bad("ts_ms: '" + fields[0] + "' (expected: milliseconds since 1970)");
            }
            if (!fields[3].equals("like") && !fields[3].equals("unlike")) {
                throw bad("action: '" + fields[3] + "' (expected: like or unlike)");
            }
            try {
                Ids.checkUnreserved("user", fields[1]);
                Ids.checkUnreserved("post", fields[2]);
            } catch (IllegalArgumentException e) {
                throw bad(e.getMessage());
            }
            requireUndamaged("user", fields[1]);
            requireUndamaged("post", fields[2]);
            addTime(Long.parseLong(fields[0]));
            trace.add(line, fields[1], fields[2], fields[3].equals("like"));
        }

        private void requireUndamaged(String name, String id) {
            Optional<IdDamage> damage = IdDamage.of(id);
            if (damage.isPresent() && !trustsIds) {
                throw bad(damage.get().reason(name, id) + " (if that is the real id, add --trust-ids)");
            }
        }

        private void addTime(long millis) {
            int tap = trace.taps();
            if (tap == millisOf.length) {
                millisOf = Arrays.copyOf(millisOf, 2 * tap);
            }
            millisOf[tap] = millis;
            sorted &= tap == 0 || millisOf[tap - 1] <= millis;
        }

        private String decoded(byte[] utf8) {
            try {
                return StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(utf8))
                        .toString();
            } catch (CharacterCodingException e) {
                throw bad("not UTF-8");
            }
        }

        private Failure bad(String what) {
            return Failure.usage(file + ", line " + line + ": " + what + "; nothing was sent");
        }
    }
}
