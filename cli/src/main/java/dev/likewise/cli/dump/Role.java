package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Relation;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a column means, with the names under which it is recognized. Case and the separators of words do not matter. */
enum Role {
    POST(
            "(post|item|article|object|target|like?able|votable|video|photo|product|story)(_id)?|(status|content|page)_id"),
    USER("(user|member|account|liker|voter|profile|actor|customer)(_id)?|uid|user_name"),
    /** Takes the place of the post in a named relation. */
    TARGET("((followee|followed|following|followable|leader)(_user)?|(target|to)_user)(_id)?"),
    DATE("date|time|timestamp|ts|ts_ms|created|(liked|created|inserted)_(at|on)"),
    ACTION("action|op|operation|event|event_type|liked|is_liked"),
    TOTAL("total|likes?_count"),
    BASE_COUNT("base_count"),
    RECORD_TYPE("record_type"),
    REACTION_KIND("reaction_kind"),
    RECORD_KEY("record_key"),
    RECORD_VALUE("record_value"),
    FORMULAS_ESCAPED("formulas_escaped");

    static final Set<Role> OF_RELATIONS = EnumSet.of(TARGET, USER, DATE);

    private static final Pattern FOLLOWER = Pattern.compile("(?i)(follower([ _-]?user)?|from[ _-]?user)([ _-]?id)?");

    private final Pattern names;

    Role(String names) {
        this.names = Pattern.compile(names.replace("_", "[ _-]?"), Pattern.CASE_INSENSITIVE);
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws Failure if no role has this label */
    static Role labeled(String label) {
        return Arrays.stream(values())
                .filter(role -> role.label().equals(label))
                .findFirst()
                .orElseThrow(() -> Failure.usage("--column: unknown role '" + label + "' (expected: "
                        + Arrays.stream(values()).map(Role::label).collect(Collectors.joining(", "))
                        + "; to skip a column, use --ignore)"));
    }

    /** The role that a column with this name usually has. */
    static Optional<Role> suggestedBy(String name) {
        return Arrays.stream(values()).filter(role -> role.isNamed(name)).findFirst();
    }

    /** The role that a column with this name usually has in a table of a named relation. */
    static Optional<Role> suggestedBy(String name, Relation relation) {
        boolean isTarget =
                relation.subject() == Relation.IdType.POST ? POST.isNamed(name) : name.matches("(?i)target([ _-]?id)?");
        return (isTarget
                        ? Optional.of(TARGET)
                        : FOLLOWER.matcher(name).matches() ? Optional.of(USER) : suggestedBy(name))
                .filter(OF_RELATIONS::contains);
    }

    boolean isNamed(String name) {
        return names.matcher(name).matches();
    }
}
