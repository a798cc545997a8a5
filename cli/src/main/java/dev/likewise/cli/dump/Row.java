package dev.likewise.cli.dump;

import java.util.List;
import java.util.function.IntPredicate;

/**
 * One row of a dump, before its fields are interpreted.
 *
 * @param line the line of the file on which the row begins, from 1
 * @param fields one for each column
 * @param verbatim whether the field at an index is exactly as Likewise exported it, and so has no {@link IdDamage}
 */
record Row(long line, List<Column> columns, List<String> fields, IntPredicate verbatim) {
    boolean has(Role role) {
        return indexOf(role) >= 0;
    }

    /** The field with this role; empty if the row has none. */
    String get(Role role) {
        int index = indexOf(role);
        return index < 0 ? "" : fields.get(index);
    }

    /** The field of the column with this name; empty if the row has none. */
    String get(String name) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name().equals(name)) {
                return fields.get(i);
            }
        }
        return "";
    }

    /** The name of the column with this role, which the row must have. */
    String nameOf(Role role) {
        return columns.get(indexOf(role)).name();
    }

    boolean isVerbatim(Role role) {
        return has(role) && verbatim.test(indexOf(role));
    }

    private int indexOf(Role role) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).is(role)) {
                return i;
            }
        }
        return -1;
    }
}
