package dev.likewise.cli.dump;

import dev.likewise.cli.dump.Columns.Role;
import dev.likewise.cli.dump.Rows.Row;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Register;
import dev.likewise.node.http.admin.DumpLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * A file of likes from another system. It is read once when it is opened, so a damaged file fails before an import
 * writes. After that it can be read again and again. Only totals stay in memory. For one thread.
 */
public final class Dump {
    /** The most posts with a total. With ids of 128 ASCII characters they take half of the command's memory. */
    static final int TOTALS_MAX = 1_000_000;

    /**
     * How to read a file.
     *
     * @param header the names of the columns; empty if the file has them
     * @param post if present, each line is one user who likes this post
     * @param prefixes the first one that fits is removed from a post
     * @param zone for dates without an offset
     * @param dumpedMicros the date of lines that have none
     * @param latestMicros a later date is in the future
     */
    public record Options(
            Columns columns,
            List<String> header,
            Optional<String> post,
            List<String> prefixes,
            ZoneId zone,
            long dumpedMicros,
            long latestMicros) {}

    /**
     * What a file holds.
     *
     * @param lines likes, base counts and settings; a total is a base count
     * @param undated those of them that get the time of the dump
     * @param rejected bad lines
     * @param lowTotals totals below the number of the post's likers in the file; their base count is 0
     */
    public record Contents(String format, long lines, long undated, long rejected, long lowTotals) {}

    /** A post's count in the source. The base count is what the likers in the file do not explain. */
    private static final class Total {
        final long line;
        final int count;
        int likers;

        Total(long line, int count) {
            this.line = line;
            this.count = count;
        }
    }

    private final Path file;
    private final Options options;
    private final Map<String, Total> totals = new LinkedHashMap<>();
    private final Contents contents;

    /**
     * @param rejected is told the reason and the number of each bad line
     * @throws Failure if the file cannot be read, or is no set of likes
     */
    public Dump(Path file, Options options, ObjLongConsumer<String> rejected) {
        this.file = file;
        this.options = options;
        Pass first = new Pass((line, number) -> {}, rejected);
        String format = first.run();
        if (!totals.isEmpty()) {
            new Pass((line, number) -> countLiker(line), (why, number) -> {}).run();
        }
        long low = totals.values().stream()
                .filter(total -> total.count < total.likers)
                .count();
        contents =
                new Contents(format, first.lines + totals.size(), first.undated + totals.size(), first.rejected, low);
    }

    private void countLiker(DumpLine line) {
        Total total = line.isLike() ? totals.get(line.post()) : null;
        if (total != null) {
            total.likers++;
        }
    }

    public Contents contents() {
        return contents;
    }

    /** Gives each good line with its number. The base counts of totals come last. */
    public void forEach(ObjLongConsumer<DumpLine> action) {
        Pass pass = new Pass(action, (why, number) -> {});
        pass.run();
        if (pass.lines + totals.size() != contents.lines()) {
            throw Failure.usage(file + " has changed during the import: let the dump finish, and import it again");
        }
        totals.forEach((post, total) -> action.accept(base(post, Math.max(0, total.count - total.likers)), total.line));
    }

    private DumpLine base(String post, int count) {
        return new DumpLine(post, "", options.dumpedMicros(), count, "");
    }

    /** One reading of the file. It makes lines of rows, and notes the totals. */
    private final class Pass implements Rows.Sink {
        private final ObjLongConsumer<DumpLine> good;
        private final ObjLongConsumer<String> bad;
        private long lines;
        private long undated;
        private long rejected;

        Pass(ObjLongConsumer<DumpLine> good, ObjLongConsumer<String> bad) {
            this.good = good;
            this.bad = bad;
        }

        /** Returns the name of the format. */
        String run() {
            try (Chars start = Chars.open(file);
                    Chars in = Chars.open(file)) {
                Rows rows = new Rows(in, options.columns(), this);
                if (options.post().isPresent()) {
                    rows.users(options.post().get());
                    return "a list of users";
                }
                return rows.read(new Rows(start, options.columns(), this).nextFilledLine(), options.header());
            } catch (IOException e) {
                throw Failure.usage("cannot read " + file + " (" + Failure.fileReason(e) + ")", e);
            }
        }

        @Override
        public void row(long number, Row row) {
            DumpLine line;
            try {
                line = line(number, row);
            } catch (IllegalArgumentException e) {
                bad(number, e.getMessage());
                return;
            }
            if (line != null) {
                lines++;
                good.accept(line, number);
            }
        }

        @Override
        public void bad(long number, String why) {
            rejected++;
            bad.accept(why, number);
        }

        /** Null if the row has only a total. */
        private DumpLine line(long number, Row row) {
            String post = withoutPrefix(row.get(Role.POST));
            String user = row.get(Role.USER);
            String base = row.get(Role.BASE_COUNT);
            String setting = row.get(Role.SETTING);
            if (!row.get(Role.TOTAL).isEmpty()) {
                noteTotal(number, base(post, count("total", row.get(Role.TOTAL))));
                if (user.isEmpty() && base.isEmpty() && setting.isEmpty()) {
                    return null;
                }
            }
            String date = row.get(Role.DATE);
            boolean dated = !date.isEmpty() && !date.equals("NULL") && !date.equals("\\N");
            long micros = dated ? Dates.parse(date, options.zone()) : options.dumpedMicros();
            if (micros > options.latestMicros()) {
                throw new IllegalArgumentException("date: " + date + " is in the future (is --zone right?)");
            }
            String kind = row.get(Role.REACTION_KIND);
            DumpLine line = new DumpLine(
                    post,
                    user,
                    micros,
                    base.isEmpty() ? DumpLine.NO_BASE : count("base_count", base),
                    setting,
                    kind.isEmpty() ? 0 : reactionKind(kind),
                    row.get(Role.SETTING_KEY),
                    row.get(Role.SETTING_VALUE));
            undated += dated ? 0 : 1;
            return line;
        }
    }

    private static int reactionKind(String text) {
        if (!text.matches("[0-9]{1,2}")) {
            throw new IllegalArgumentException(
                    "reaction_kind: not a small number (expected: the place of the reaction in the setting reactions, from 0)");
        }
        return Integer.parseInt(text);
    }

    /** A join repeats the total on each row of a post. */
    private void noteTotal(long number, DumpLine total) {
        Total known = totals.computeIfAbsent(total.post(), post -> new Total(number, (int) total.baseCount()));
        if (known.count != total.baseCount()) {
            throw new IllegalArgumentException(
                    "total: " + total.baseCount() + ", but line " + known.line + " says " + known.count);
        }
        if (totals.size() > TOTALS_MAX) {
            throw Failure.usage("more than " + Text.grouped(TOTALS_MAX) + " posts have a total: split the file by post,"
                    + " or subtract the known likers in the source and call the column base_count");
        }
    }

    private String withoutPrefix(String post) {
        for (String prefix : options.prefixes()) {
            if (post.startsWith(prefix)) {
                return post.substring(prefix.length());
            }
        }
        return post;
    }

    private static int count(String name, String text) {
        try {
            int count = Integer.parseInt(text);
            if (count >= 0 && count <= Register.WEIGHT_MAX) {
                return count;
            }
        } catch (NumberFormatException e) {
            // The message below says what is expected.
        }
        throw new IllegalArgumentException(
                name + ": '" + Text.cut(Text.printable(text), 40) + "' (expected: 0 to " + Register.WEIGHT_MAX + ")");
    }
}
