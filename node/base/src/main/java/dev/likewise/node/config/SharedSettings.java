package dev.likewise.node.config;

import dev.likewise.crdt.Ids;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The values on which a process must {@linkplain Agreement agree} with the others, as it reports them. They are keyed by
 * the name of the setting, except that each relation has its own entry, so that one can be added in a rolling restart.
 * An entry that only one side has is not compared.
 */
public record SharedSettings(SortedMap<String, String> values) {
    private static final String RELATION = "relation ";
    private static final String REACTIONS = "reactions";

    /** Returns the values of a node, in {@link Settings} or in one of its sections. Blocks, because it reads files. */
    public static SharedSettings ofNode(Record section) {
        return of(section, setting -> setting.agree() != Agreement.LOCAL);
    }

    /** Like {@link #ofNode}, without the settings that gateways do not have. */
    public static SharedSettings ofGateway(ApiSettings settings) {
        return of(settings, setting -> setting.agree() != Agreement.LOCAL && !setting.nodeOnly());
    }

    static SharedSettings ofHandshake(Settings settings) {
        SharedSettings shared = of(settings, setting -> setting.agree() == Agreement.HANDSHAKE);
        List<Reaction> reactions = settings.api().comments().reactions();
        for (int kind = 0; kind < reactions.size(); kind++) {
            shared.values.put(
                    "entry " + (kind + 1) + " of " + REACTIONS,
                    String.join(" or ", reactions.get(kind).canonicalNames()));
        }
        return shared;
    }

    private static SharedSettings of(Record section, Predicate<Setting> selected) {
        SortedMap<String, String> values = new TreeMap<>();
        for (RecordComponent component : section.getClass().getRecordComponents()) {
            Setting setting = component.getAnnotation(Setting.class);
            if (setting == null) {
                values.putAll(of((Record) valueOf(component, section), selected).values);
            } else if (selected.test(setting) && section instanceof RelationSettings relations) {
                relations.byName().forEach((name, declared) -> values.put(RELATION + name, declared.toString()));
            } else if (selected.test(setting)) {
                describe(SettingItem.of(component), valueOf(component, section))
                        .ifPresent(text -> values.put(setting.name(), text));
            }
        }
        return new SharedSettings(values);
    }

    private static Object valueOf(RecordComponent component, Record section) {
        try {
            return component.getAccessor().invoke(section);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component, e);
        }
    }

    private static Optional<String> describe(SettingItem item, Object value) {
        List<?> all = value instanceof Optional<?> optional
                ? optional.stream().toList()
                : value instanceof List<?> list ? list : List.of(value);
        if (item.setting().agree() == Agreement.CONTENT) {
            return all.stream().findFirst().flatMap(file -> fingerprint((Path) file));
        }
        return Optional.of(
                all.isEmpty() ? "unset" : item.setting().agree() == Agreement.PRESENCE ? "set" : item.format(all));
    }

    /** The component that uses a file reports if it cannot be read. */
    private static Optional<String> fingerprint(Path file) {
        try {
            List<String> words = List.of(
                    Files.readString(file, StandardCharsets.ISO_8859_1).strip().split("\\s+"));
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(Ids.utf8(String.join(" ", words)));
            return Optional.of("a file with the fingerprint " + HexFormat.of().formatHex(hash, 0, 4));
        } catch (IOException | NoSuchAlgorithmException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns why a gateway with these values must not use a node, or empty if it may. A gateway may be stricter and
     * have fewer reactions, which allows a rolling restart.
     */
    public Optional<String> rejectionOf(Map<String, String> node) {
        String reactions = node.getOrDefault(REACTIONS, values.get(REACTIONS));
        if (!Reaction.continues(Reaction.parseList(values.get(REACTIONS)), Reaction.parseList(reactions))) {
            return Optional.of("the node does not have this gateway's reactions in the same order (expected: reactions "
                    + reactions + " on this gateway too; append to the list on all nodes first)");
        }
        return stricterIn(node)
                .map(setting -> "the node keeps private what this gateway would publish (expected: " + setting
                        + " on this gateway too)");
    }

    private Optional<String> stricterIn(Map<String, String> other) {
        return values.keySet().stream()
                .filter(name -> other.containsKey(name) && publishesMore(name, values.get(name), other.get(name)))
                .map(name -> (name.startsWith(RELATION) ? RELATION : name + " ") + other.get(name))
                .findFirst();
    }

    private static boolean publishesMore(String name, String own, String other) {
        if (name.startsWith(RELATION)) {
            return RelationDeclaration.parse(own).isMorePublicThan(RelationDeclaration.parse(other));
        }
        return Stream.of(NodeConfig.ITEMS.get(name).setting().lax())
                .takeWhile(word -> !other.contains(word))
                .anyMatch(own::contains);
    }
}
