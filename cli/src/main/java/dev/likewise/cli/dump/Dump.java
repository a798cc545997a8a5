package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Relation;
import dev.likewise.node.feature.transfer.DumpLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * A file of likes from another system. It is validated completely when it is opened, so that an import can reject it
 * before writing anything. After that it can be read any number of times. Only totals stay in memory. For one thread.
 */
public final class Dump implements AutoCloseable {
    /** The most posts with a total. With ids of 128 ASCII characters they take half of the command's memory. */
    static final int TOTALS_MAX = 1_000_000;

    static final String NO_LIKES = "the input has no likes: check whether the dump has failed";

    /** More than a node can declare. */
    private static final int RELATIONS_MAX = 100;

    private static final int SAMPLES_MAX = 5;
    private static final int SAMPLE_TOTALS_MAX = 2;

    /**
     * How to read a file.
     *
     * @param columns must not have been used for another dump
     * @param trustsIds whether to accept ids that look damaged
     * @param zone for dates without an offset
     * @param dumpedMicros the date of lines that have none, in microseconds since 1970
     * @param latestMicros a later date is in the future
     */
    public record Options(Columns columns, boolean trustsIds, ZoneId zone, long dumpedMicros, long latestMicros) {}

    /**
     * A line to import.
     *
     * @param number the line of the file, from 1
     * @param commentInFile whether the line has a {@link DumpLine#requiredComment} that an earlier entry provides
     */
    public record Entry(long number, DumpLine line, boolean commentInFile) {
        Entry(long number, DumpLine line) {
            this(number, line, false);
        }
    }

    /**
     * What a file holds.
     *
     * @param lines the entries to import; a total is a base count
     * @param undated rows and totals that get the time of the dump
     * @param filtered rows that {@code --where} has left out
     * @param superseded actions that a later action of the same user on the same post has replaced
     * @param unresolved entries that require a comment that is not in the file
     * @param samples the first few valid rows and totals
     */
    public record Contents(
            String format,
            long lines,
            long undated,
            long filtered,
            long superseded,
            long unresolved,
            List<Entry> samples) {}

    /**
     * A post's count in the source system. The base count is the part that the likers in the file do not account for.
     */
    private static final class Total {
        final long line;
        final long count;
        int likers;

        Total(long line, long count) {
            this.line = line;
            this.count = count;
        }
    }

    private final Path file;
    private final Options options;
    private final RowIndex index;
    private final Findings findings;
    private final Map<String, Total> totals = new LinkedHashMap<>();
    private final List<Entry> samples = new ArrayList<>();
    private final Map<Relation, Entry> firstOfRelation = new LinkedHashMap<>();
    private String format;
    private long direct;
    private long indexed;
    private long undated;
    private long filtered;
    private long superseded;
    private long unresolved;
    private long firstLikeWithoutAction;

    private Dump(Path file, Options options, Supplier<Path> scratch, ObjLongConsumer<String> rejected) {
        this.file = file;
        this.options = options;
        index = new RowIndex(scratch);
        findings = new Findings(rejected);
    }

    /**
     * Reads and validates a file.
     *
     * @param scratch names a directory that does not exist yet; called only if the rows depend on each other. The caller
     *     removes the directory after {@link #close}.
     * @param rejected receives the reason and the line number of each rejected row
     * @throws Columns.MismatchException if the columns are not understood
     * @throws Failure if the file cannot be read, or something is wrong with it as a whole
     */
    public static Dump open(Path file, Options options, Supplier<Path> scratch, ObjLongConsumer<String> rejected) {
        Dump dump = new Dump(file, options, scratch, rejected);
        try {
            dump.validate();
            return dump;
        } catch (RuntimeException e) {
            dump.close();
            throw e;
        }
    }

    private void validate() {
        Columns columns = options.columns();
        Pass pass = new Pass(findings, this::add);
        format = pass.run();
        filtered = pass.filtered;
        if (!columns.names().isEmpty()) {
            columns.finish(findings);
        }
        if (firstLikeWithoutAction > 0 && columns.has(Role.ACTION)) {
            throw Failure.usage(
                    "line " + firstLikeWithoutAction + " has no action, although other lines have one: add it");
        }
        index.orderDependents(findings, entry -> {
            indexed++;
            unresolved += entry.commentInFile() ? 0 : 1;
        });
        subtractLikers();
        // An empty cluster exports only the header.
        if (contents().lines() == 0
                && findings.rejected() == 0
                && (filtered > 0 || !CsvExport.isHeader(columns.names()))) {
            throw filtered > 0
                    ? new Columns.MismatchException("no row matches --where: compare it with the values above")
                    : Failure.usage(NO_LIKES);
        }
    }

    /** Records a valid row during the first pass. */
    private void add(Row row, Entry entry) {
        DumpLine line = entry.line();
        if (isAction(row, line)) {
            Optional<DumpLine> previous = index.addAction(entry);
            indexed += previous.isEmpty() ? 1 : 0;
            superseded += previous.isEmpty() ? 0 : 1;
            if (previous.filter(other -> other.dateMicros() == line.dateMicros() && other.isLike() != line.isLike())
                    .isPresent()) {
                findings.warn(row.line(), "no date orders this user's like and unlike, so the later line wins");
            }
        } else if (line.requiredComment().isPresent()) {
            index.addDependent(entry);
        } else {
            direct++;
            if (line.isLike() && firstLikeWithoutAction == 0) {
                firstLikeWithoutAction = row.line();
            }
        }
        if (firstOfRelation.size() < RELATIONS_MAX) {
            firstOfRelation.putIfAbsent(line.relation(), entry);
        }
        undated += LineParser.hasDate(row) ? 0 : 1;
        if (samples.size() < SAMPLES_MAX) {
            samples.add(entry);
        }
    }

    private static boolean isAction(Row row, DumpLine line) {
        return row.has(Role.ACTION) && (line.isLike() || line.isUnlike());
    }

    private void subtractLikers() {
        if (totals.isEmpty()) {
            return;
        }
        forEachRow(entry -> {
            Total total = entry.line().isLike() ? totals.get(entry.line().post()) : null;
            if (total != null && index.addLiker(entry.line())) {
                total.likers++;
            }
        });
        totals.values().stream()
                .filter(total -> total.count < total.likers)
                .forEach(total -> findings.warn(
                        total.line,
                        "the post has more likers in the file than its total, so the likers are its count"));
        totals.keySet().stream().limit(SAMPLE_TOTALS_MAX).forEach(post -> samples.add(baseCount(post)));
    }

    public Contents contents() {
        return new Contents(
                format,
                direct + indexed + totals.size(),
                undated + totals.size(),
                filtered,
                superseded,
                unresolved,
                List.copyOf(samples));
    }

    /** Returns one entry of each relation in the file. */
    public List<Entry> examplesOfRelations() {
        return List.copyOf(firstOfRelation.values());
    }

    public Columns columns() {
        return options.columns();
    }

    public Findings findings() {
        return findings;
    }

    /**
     * Visits each entry in an order in which a node accepts them. The base counts of totals come last.
     *
     * @throws Failure if the file has changed since it was opened
     */
    public void forEach(Consumer<Entry> action) {
        forEachRow(action);
        totals.keySet().forEach(post -> action.accept(baseCount(post)));
    }

    /** Visits the entries that {@link Contents#unresolved} counts. */
    public void forEachUnresolved(Consumer<Entry> action) {
        index.forEachDependent(entry -> {
            if (!entry.commentInFile()) {
                action.accept(entry);
            }
        });
    }

    private void forEachRow(Consumer<Entry> action) {
        long[] given = {0};
        if (direct > 0) {
            new Pass(new Findings((reason, line) -> {}), (row, entry) -> {
                        if (!isAction(row, entry.line())
                                && entry.line().requiredComment().isEmpty()) {
                            given[0]++;
                            action.accept(entry);
                        }
                    })
                    .run();
        }
        if (given[0] != direct) {
            throw Failure.usage(file + " has changed during the import: let the dump finish, and import it again");
        }
        index.forEachLastAction(action);
        index.forEachDependent(action);
    }

    private Entry baseCount(String post) {
        Total total = totals.get(post);
        long count = Math.max(0, total.count - total.likers);
        return new Entry(total.line, new DumpLine(post, "", options.dumpedMicros(), count, ""));
    }

    @Override
    public void close() {
        index.close();
    }

    /** One pass over the file. Every pass accepts the same rows, because the first of conflicting rows always wins. */
    private final class Pass {
        private final Findings found;
        private final BiConsumer<Row, Entry> valid;
        private final LineParser parser;
        private long filtered;

        Pass(Findings found, BiConsumer<Row, Entry> valid) {
            this.found = found;
            this.valid = valid;
            parser = new LineParser(options, found);
        }

        /** Returns the name of the format. */
        String run() {
            try {
                String name = Format.read(file, options.columns(), found, this::take);
                parser.finish();
                return name;
            } catch (IOException e) {
                throw Failure.usage("cannot read " + file + " (" + Failure.fileReason(e) + ")", e);
            }
        }

        private void take(Row row) {
            for (int i = 0; i < row.fields().size(); i++) {
                row.columns().get(i).sample(row.fields().get(i));
            }
            // Rejections would distract from the columns, and may vanish once those are understood.
            if (options.columns().isUnresolved()) {
                return;
            }
            Optional<Entry> entry;
            try {
                entry = entry(row);
            } catch (IllegalArgumentException e) {
                found.reject(row.line(), e);
                return;
            }
            entry.ifPresent(one -> valid.accept(row, one));
        }

        private Optional<Entry> entry(Row row) {
            parser.requireData(row);
            if (!options.columns().accepts(row)) {
                filtered++;
                return Optional.empty();
            }
            parser.total(row).ifPresent(total -> addTotal(row.line(), total));
            Optional<Entry> entry = parser.line(row).map(line -> new Entry(row.line(), line));
            entry.filter(one -> one.line().isBase()).ifPresent(index::addBaseCount);
            entry.map(Entry::line).filter(DumpLine::isComment).ifPresent(index::addComment);
            return entry;
        }

        /** A join repeats the total on each row of a post. */
        private void addTotal(long number, DumpLine total) {
            Total known = totals.computeIfAbsent(total.post(), post -> new Total(number, total.baseCount()));
            if (known.count != total.baseCount()) {
                throw new IllegalArgumentException(
                        "total: " + total.baseCount() + ", but line " + known.line + " says " + known.count);
            }
            if (totals.size() > TOTALS_MAX) {
                throw Failure.usage("more than " + Text.grouped(TOTALS_MAX) + " posts have a total: split the file by"
                        + " post, or subtract the known likers in the source and call the column base_count");
            }
        }
    }
}
