package dev.likewise.simulations.replay;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Recorded taps, in the order of their file. */
record Trace(List<RecordedTap> taps) {
    private static final String HEADING = "ts_ms,user,post,action";
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    /** What the decoder substitutes for invalid bytes. */
    private static final String UNDECODABLE = "\uFFFD";

    /** @param line the line of the file, from 1 */
    record RecordedTap(int line, long millis, String user, String post, boolean like) {
        Pair pair() {
            return new Pair(user, post);
        }
    }

    record Pair(String user, String post) {}

    /**
     * The expected result of a trace, from the file alone: each user's last tap on a post wins.
     *
     * @param pairs distinct pairs of user and post
     * @param likes the count of each post, in order of appearance, including zeros
     */
    record Outcome(long users, long pairs, Map<String, Long> likes) {
        static Outcome of(Trace trace) {
            Map<Pair, Boolean> liked = new LinkedHashMap<>();
            trace.taps().forEach(tap -> liked.put(tap.pair(), tap.like()));
            Map<String, Long> likes = new LinkedHashMap<>();
            liked.forEach((pair, like) -> likes.merge(pair.post(), like ? 1L : 0L, Long::sum));
            return new Outcome(
                    liked.keySet().stream().map(Pair::user).distinct().count(), liked.size(), likes);
        }

        /** The pairs that end with a like. */
        long livePairs() {
            return likes.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /**
     * Reads UTF-8 with one tap per line: {@code ts_ms,user,post,action}. The action is {@code like} or {@code unlike}.
     * The first line may be this heading. There is no quoting, so ids have no commas.
     *
     * @throws Failure if the file cannot be read or a line is not a tap; names the line
     */
    static Trace read(Path file) {
        List<RecordedTap> taps = new ArrayList<>();
        Map<Pair, RecordedTap> latest = new HashMap<>();
        int line = 0;
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
            for (String read = in.readLine(); read != null; read = in.readLine()) {
                line++;
                String text = line == 1 && read.startsWith(BYTE_ORDER_MARK) ? read.substring(1) : read;
                if (!text.isEmpty() && !(line == 1 && text.equals(HEADING))) {
                    RecordedTap tap = parse(line, text);
                    requireOrder(latest.put(tap.pair(), tap), tap);
                    taps.add(tap);
                }
            }
        } catch (IllegalArgumentException e) {
            throw Failure.usage(file + ", line " + line + ": " + e.getMessage() + "; nothing was sent", e);
        } catch (IOException e) {
            throw Failure.usage("cannot read " + file + " (" + Failure.fileReason(e) + "): check its name", e);
        }
        if (taps.isEmpty()) {
            throw Failure.usage(file + " holds no taps (expected: lines of " + HEADING + ")");
        }
        return new Trace(List.copyOf(taps));
    }

    private static RecordedTap parse(int line, String text) {
        if (text.contains(UNDECODABLE)) {
            throw new IllegalArgumentException("not UTF-8");
        }
        String[] fields = text.split(",", -1);
        if (fields.length != 4) {
            throw new IllegalArgumentException(fields.length + " fields (expected: " + HEADING + ")");
        }
        if (!fields[0].matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException("ts_ms: '" + fields[0] + "' (expected: milliseconds since 1970)");
        }
        if (!fields[3].equals("like") && !fields[3].equals("unlike")) {
            throw new IllegalArgumentException("action: '" + fields[3] + "' (expected: like or unlike)");
        }
        Ids.checkUnreserved("user", fields[1]);
        Ids.checkUnreserved("post", fields[2]);
        return new RecordedTap(line, Long.parseLong(fields[0]), fields[1], fields[2], fields[3].equals("like"));
    }

    /** The last line of a user and a post decides, so it must also be their latest tap. */
    private static void requireOrder(RecordedTap before, RecordedTap tap) {
        if (before != null && tap.millis() < before.millis()) {
            throw new IllegalArgumentException("ts_ms: earlier than line " + before.line()
                    + " of the same user and post (expected: a file that is sorted by ts_ms)");
        }
    }
}
