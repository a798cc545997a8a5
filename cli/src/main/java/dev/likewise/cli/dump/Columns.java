package dev.likewise.cli.dump;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Text;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells from its name what a column means. It guesses only if one column fits; otherwise the user must say it. */
public final class Columns {
    /** Files with ever new member names must not fill the memory. */
    private static final int REMEMBERED_MAX = 10_000;

    /** Names that show that some rows are no likes. */
    private static final Set<String> ACTIONS = Set.of(
            "action",
            "op",
            "event",
            "eventtype",
            "liked",
            "unliked",
            "active",
            "isactive",
            "deleted",
            "isdeleted",
            "deletedat",
            "unlikedat");

    /** What a column means. The usual names are in lower case, without other signs, and without a last "id". */
    public enum Role {
        POST(
                "post item article object target likeable likable votable status video photo comment content product page story entity subject slug"),
        USER("user uid member account liker voter profile actor customer person username"),
        DATE("date time timestamp ts tsms at dateus created createdat createdon createtime insertedat likedat likedon"),
        BASE_COUNT("basecount base"),
        TOTAL("total count likes likecount likescount totallikes numlikes"),
        SETTING("setting"),
        REACTION_KIND("reactionkind"),
        SETTING_KEY("settingkey"),
        SETTING_VALUE("settingvalue"),
        SKIP("");

        private final String names;

        Role(String names) {
            this.names = " " + names + " ";
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Set<Role> givenRoles;
    private final Map<String, Role> roles = new HashMap<>();
    private final Map<Role, String> found = new EnumMap<>(Role.class);

    /**
     * @param given the meaning of some columns, by name, as the user wrote it
     * @throws Failure if a meaning is unknown
     */
    public Columns(Map<String, String> given) {
        given.forEach(
                (name, label) -> roles.put(
                        name,
                        Arrays.stream(Role.values())
                                .filter(role -> role.label().equals(label))
                                .findFirst()
                                .orElseThrow(
                                        () -> Failure.usage(
                                                "--column: '" + label
                                                        + "' (expected: NAME=post, user, date, base_count, total, setting, reaction_kind, setting_key, setting_value or skip)"))));
        givenRoles = Set.copyOf(roles.values());
    }

    /** @throws Failure if the column shows a log of actions, or means the same as another column */
    Role roleOf(String name) {
        Role role = roles.get(name);
        if (role == null) {
            role = guess(name);
            if (roles.size() < REMEMBERED_MAX) {
                roles.put(name, role);
            }
        }
        found.putIfAbsent(role, name);
        return role;
    }

    private Role guess(String name) {
        String plain = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
        String shown = Text.printable(name);
        if (ACTIONS.contains(plain)) {
            throw Failure.usage(
                    "the column '" + shown + "' shows that some rows are no likes, but an import is a set of"
                            + " likes: dump only the living likes, or play a log of actions with 'likewise replay'. If all rows"
                            + " are likes, give --column " + shown + "=skip");
        }
        String stem = " " + plain.replaceFirst("(?<=..)id$", "") + " ";
        for (Role role : Role.values()) {
            if (role != Role.SKIP && role.names.contains(stem) && !givenRoles.contains(role)) {
                if (found.containsKey(role)) {
                    throw Failure.usage("both '" + Text.printable(found.get(role)) + "' and '" + shown + "' may be the "
                            + role.label() + ": choose one, as in --column " + shown + "=" + role.label());
                }
                return role;
            }
        }
        return Role.SKIP;
    }

    /** @throws Failure if these columns cannot make a line */
    List<Role> rolesOf(List<String> names) {
        List<Role> all = names.stream().map(this::roleOf).toList();
        boolean whose = all.contains(Role.USER) || all.contains(Role.BASE_COUNT) || all.contains(Role.TOTAL);
        if (!all.contains(Role.POST) || !whose) {
            String lacking = all.contains(Role.POST) ? "user" : "post";
            throw Failure.usage("no column for the " + lacking + " among '"
                    + Text.cut(Text.printable(String.join(",", names)), 80) + "': name it with --column NAME=" + lacking
                    + ". If the file has no header, give one, as in --header post,user,date");
        }
        return all;
    }

    /** The columns that were used so far, like {@code post from story_id, user from user_id}. */
    public String used() {
        return found.entrySet().stream()
                .filter(column -> column.getKey() != Role.SKIP)
                .map(column -> column.getKey().label() + " from " + Text.printable(column.getValue()))
                .collect(Collectors.joining(", "));
    }
}
