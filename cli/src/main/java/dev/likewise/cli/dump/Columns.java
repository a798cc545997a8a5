package dev.likewise.cli.dump;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.Relation;
import dev.likewise.node.feature.transfer.DumpLine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The columns of one dump. Each must have a role, filter the rows, or be ignored explicitly, because any other column
 * might say that some rows are not likes. Not thread-safe.
 */
public final class Columns {
    private static final int COLUMNS_MAX = 1_000;
    private static final int NAME_CHARS_MAX = 100;
    private static final int VALUES_WIDTH = 64;

    /** Characters that would keep the user from naming a column in an option. */
    private static final Pattern UNUSABLE = Pattern.compile("[,=!\\p{Cc}\\p{Cf}\\p{Cs}]");

    private static final Pattern DELETION =
            Pattern.compile("(?i)deleted|removed|discarded|unliked|cancell?ed|revoked|trashed");

    private static final Pattern ABOUT_FOLLOWS = Pattern.compile("(?i)follow");
    private static final Pattern REMOVAL =
            Pattern.compile("(?i)un(like|follow|save|share|bookmark|subscribe|mute)e?d?");

    /** The options do not fit the columns. The user needs {@link #table} to correct them. */
    public static final class MismatchException extends Failure {
        private static final long serialVersionUID = 1L;

        MismatchException(String message) {
            super(ExitCode.USAGE, message);
        }
    }

    private final Map<String, Role> assigned = new LinkedHashMap<>();
    private final Map<String, Filter> filters;
    private final List<String> ignored;
    private final Relation relation;
    private final Map<String, Column> columns = new LinkedHashMap<>();
    private boolean unresolved;

    // Consecutive objects of NDJSON usually have the same members.
    private List<String> lastHeader = List.of();
    private List<Column> lastColumns = List.of();

    /**
     * @param roles the labels of roles by column name, from {@code --column}
     * @param conditions {@code NAME=VALUE} or {@code NAME!=VALUE}, from {@code --where}
     * @param ignored column names, from {@code --ignore}
     * @param relation what each row is, from {@code --relation}; {@link Relation#LIKE} without it
     * @throws Failure if an option is malformed or contradicts another
     */
    public Columns(Map<String, String> roles, List<String> conditions, List<String> ignored, Relation relation) {
        this.relation = relation;
        this.filters = Filter.parse(conditions);
        this.ignored = List.copyOf(ignored);
        roles.forEach((name, label) -> {
            Role role = Role.labeled(label);
            if (relation.isNamed() && !Role.OF_RELATIONS.contains(role)) {
                throw Failure.usage("--column: no role " + label + " with --relation (expected: user, target or date)");
            }
            if (!relation.isNamed() && role == Role.TARGET) {
                throw Failure.usage("--column: only a relation has a target: name it with --relation NAME");
            }
            if (role == Role.ACTION && DELETION.matcher(name).find()) {
                throw Failure.usage("an action of true is a like, but in " + name
                        + " it marks a deleted row: select the other rows with --where instead");
            }
            assigned.put(name, role);
        });
        for (String name : ignored) {
            if (assigned.containsKey(name) || filters.containsKey(name)) {
                throw Failure.usage("--ignore " + name + " contradicts --column or --where: specify only one of them");
            }
        }
    }

    /**
     * Returns the columns for the names of a header or of a JSON object. An empty name becomes {@code column3}, after
     * its position, and a repeated name becomes {@code id.2}.
     */
    List<Column> bind(List<String> header) {
        if (!header.equals(lastHeader)) {
            Map<String, Column> bound = new LinkedHashMap<>();
            for (String written : header) {
                String usable = UNUSABLE.matcher(written.strip()).replaceAll("_");
                String base = usable.isEmpty()
                        ? "column" + (bound.size() + 1)
                        : usable.substring(0, Math.min(usable.length(), NAME_CHARS_MAX));
                String name = base;
                for (int n = 2; bound.containsKey(name); n++) {
                    name = base + "." + n;
                }
                bound.put(name, columns.computeIfAbsent(name, this::newColumn));
            }
            lastHeader = header;
            lastColumns = List.copyOf(bound.values());
        }
        return lastColumns;
    }

    private Column newColumn(String name) {
        if (columns.size() == COLUMNS_MAX) {
            throw Failure.usage("the file has more than " + Text.grouped(COLUMNS_MAX)
                    + " columns: dump only the post, the user and the date");
        }
        Optional<Filter> filter = Optional.ofNullable(filters.get(name));
        Optional<Role> suggested = (relation.isNamed()
                        ? Role.suggestedBy(name, relation)
                        : Role.suggestedBy(name).filter(role -> role != Role.TARGET))
                .filter(role -> !ignored.contains(name) && !assigned.containsValue(role))
                .filter(role -> role != Role.RECORD_TYPE
                        || filter.filter(Columns::selectsForeignTypes).isEmpty());
        Optional<Role> role = Optional.ofNullable(assigned.get(name)).or(() -> suggested);
        Column column = new Column(name, role, filter, ignored.contains(name), new LinkedHashSet<>());
        unresolved |= column.isUnknown() || role.filter(this::has).isPresent();
        return column;
    }

    /**
     * Whether a filter selects only types that are not ours, such as the {@code Post} of a polymorphic table. Excluding
     * one is not enough, because a misspelling would turn the other records of an export into likes.
     */
    private static boolean selectsForeignTypes(Filter filter) {
        List<String> types = filter.selected();
        return !types.isEmpty() && !types.contains("") && types.stream().noneMatch(DumpLine::isRecordType);
    }

    Relation relation() {
        return relation;
    }

    boolean has(Role role) {
        return columns.values().stream().anyMatch(column -> column.is(role));
    }

    List<String> names() {
        return List.copyOf(columns.keySet());
    }

    private List<String> names(Predicate<Column> which) {
        return columns.values().stream().filter(which).map(Column::name).toList();
    }

    /** Whether a column is unknown, or has the same role as another. */
    boolean isUnresolved() {
        return unresolved;
    }

    /**
     * Returns whether a row meets the conditions of {@code --where}.
     *
     * @throws Rejection if a condition is probably misspelled, or would hide an unlike
     */
    boolean accepts(Row row) {
        List<String> failed = new ArrayList<>(filters.keySet());
        failed.removeIf(name -> filters.get(name).accepts(row.get(name)));
        if (failed.size() == 1) {
            String name = failed.get(0);
            if (relation.isNamed() && REMOVAL.matcher(row.get(name)).matches()) {
                throw new Rejection(
                        "--where would exclude this removal, and keep what it removes",
                        "--relation cannot read a log, so dump only the rows that are still in effect");
            }
            boolean isAction = columns.containsKey(name) && columns.get(name).is(Role.ACTION);
            if (LineParser.isUnlikeWord(row.get(name)) || (isAction && Column.isFalse(row.get(name)))) {
                throw new Rejection(
                        "--where would exclude this unlike, and keep the like that it removes",
                        "to apply the unlikes, replace the --where for " + name + " with --column NAME=action");
            }
        }
        return failed.isEmpty();
    }

    /**
     * Checks the options against the columns, after the last row.
     *
     * @throws MismatchException if a column is missing, ambiguous or unknown
     */
    void finish(Findings findings) {
        requireColumns("--column", assigned.keySet());
        requireColumns("--where", filters.keySet());
        requireColumns("--ignore", ignored);
        requireIds();
        for (Role role : Role.values()) {
            List<String> rivals = names(column -> column.is(role));
            if (rivals.size() > 1) {
                throw new MismatchException("the " + role.label() + " could be any of " + listed(rivals)
                        + ": choose one with --column NAME=" + role.label());
            }
        }
        List<String> unknown = names(Column::isUnknown);
        if (!unknown.isEmpty()) {
            throw new MismatchException("nothing was imported because of "
                    + Text.count(unknown.size(), "unknown column") + ": " + listed(unknown)
                    + ". If a column says which rows are " + (relation.isNamed() ? relation.name() : "likes of posts")
                    + ", select them with --where NAME=VALUE. If it is the "
                    + (relation.isNamed() ? "target, user or date" : "post, user, date, action or total")
                    + ", say so with --column NAME=ROLE."
                    + " If it does not matter, add --ignore NAME");
        }
        filters.values().forEach(filter -> filter.report(findings));
    }

    /** No hint may lead to an import of the wrong relation, or of the right one in the wrong direction. */
    private void requireIds() {
        Role subject = relation.isNamed() ? Role.TARGET : Role.POST;
        if (has(Role.RECORD_TYPE) || (has(subject) && (has(Role.USER) || has(Role.TOTAL) || has(Role.BASE_COUNT)))) {
            return;
        }
        if (!relation.isNamed()
                && !names(column -> column.isUnknown()
                                && ABOUT_FOLLOWS.matcher(column.name()).find())
                        .isEmpty()) {
            throw new MismatchException("the columns suggest follows, not likes: import them with --relation follows");
        }
        String role = (has(subject) ? Role.USER : subject).label();
        String choose = "choose one with --column NAME=" + role;
        throw new MismatchException("no column is recognized as the " + role + ": "
                + (relation.isNamed()
                        ? choose + ". The user is the one who acts, such as the follower"
                        : "if the rows are follows, saves or another relation, add --relation NAME; if they are likes, "
                                + choose)
                + ". If the file has no header, " + Format.RECIPES);
    }

    private void requireColumns(String option, Iterable<String> names) {
        for (String name : names) {
            if (!columns.containsKey(name)) {
                throw new MismatchException(
                        option + ": the file has no column '" + name + "' (expected: one of " + listed(names()) + ")");
            }
        }
    }

    private static String listed(List<String> names) {
        return Text.truncate(String.join(", ", names), 400);
    }

    /** How each column is used, by name: the label of a role, a filter, {@code ignored}, or {@code ?}. */
    public Map<String, String> uses() {
        Map<String, String> uses = new LinkedHashMap<>();
        columns.forEach((name, column) -> uses.put(name, column.use()));
        return uses;
    }

    /** Each column with its use and its first values. */
    public Table table() {
        Table table = new Table("COLUMN", "READ AS", "VALUES");
        for (Column column : columns.values()) {
            table.row(column.name(), column.use(), Text.truncate(String.join(", ", column.samples()), VALUES_WIDTH));
        }
        return table;
    }
}
