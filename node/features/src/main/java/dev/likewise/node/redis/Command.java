package dev.likewise.node.redis;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.service.Relations;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One command from a client. Redis arguments are binary, so each <em>word</em> (the verb or an argument) is stored as a
 * string with one character per byte.
 */
final class Command {
    /** The maximum number of characters of client input that an error message quotes. */
    private static final int QUOTED_MAX = 128;
    /** The approximate memory of a word in addition to its bytes. */
    static final int WORD_OVERHEAD_BYTES = 48;

    /** The first bytes of every key and value that Spring's default {@code RedisTemplate} sends. */
    private static final String JAVA_SERIALIZATION = "\u00ac\u00ed";

    private static final Pattern RELATION_KEY = Pattern.compile("~(" + Relation.NAME + "):");

    private static final Map<String, Verb> VERBS =
            Stream.of(Verb.values()).collect(Collectors.toMap(Verb::name, verb -> verb));

    /** Selects the component that executes a command. */
    enum Kind {
        WRITE,
        QUERY,
        SUBSCRIPTION,
        CONNECTION
    }

    /** The supported commands. */
    enum Verb {
        SADD(Kind.WRITE, -3),
        SREM(Kind.WRITE, -3),
        SISMEMBER(Kind.QUERY, 3),
        SMISMEMBER(Kind.QUERY, -3),
        SCARD(Kind.QUERY, 2),
        SRANDMEMBER(Kind.QUERY, -2),
        SSCAN(Kind.QUERY, -3),
        SMEMBERS(Kind.QUERY, 2),
        SINTER(Kind.QUERY, -2),
        EXISTS(Kind.QUERY, -2),
        TYPE(Kind.QUERY, 2),
        GET(Kind.QUERY, 2),
        MGET(Kind.QUERY, -2),
        SUBSCRIBE(Kind.SUBSCRIPTION, -2),
        PSUBSCRIBE(Kind.SUBSCRIPTION, -2),
        UNSUBSCRIBE(Kind.SUBSCRIPTION, -1),
        PUNSUBSCRIBE(Kind.SUBSCRIPTION, -1),
        MULTI(Kind.CONNECTION, 1),
        EXEC(Kind.CONNECTION, 1),
        DISCARD(Kind.CONNECTION, 1),
        HELLO(Kind.CONNECTION, -1),
        AUTH(Kind.CONNECTION, -2),
        CLIENT(Kind.CONNECTION, -2),
        COMMAND(Kind.CONNECTION, -1),
        INFO(Kind.CONNECTION, -1),
        PING(Kind.CONNECTION, -1),
        ECHO(Kind.CONNECTION, 2),
        SELECT(Kind.CONNECTION, 2),
        QUIT(Kind.CONNECTION, -1),
        RESET(Kind.CONNECTION, 1);

        final Kind kind;
        /** The number of words, including the verb. As in Redis, -3 means 3 or more. */
        final int arity;

        Verb(Kind kind, int arity) {
            this.kind = kind;
            this.arity = arity;
        }

        /** Returns the verb with this name, or {@code null} if it is unknown. */
        static Verb byName(String name) {
            return VERBS.get(name.toUpperCase(Locale.ROOT));
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final List<String> words;
    private final Verb verb;
    private final TapRequest.Age age;
    private final RedisError rejection;

    /** @param words at least one */
    Command(List<String> words, TapRequest.Age age) {
        this(words, age, null);
    }

    private Command(List<String> words, TapRequest.Age age, RedisError rejection) {
        this.words = words;
        this.verb = Verb.byName(words.get(0));
        this.age = age;
        this.rejection = rejection;
    }

    /**
     * Creates a placeholder for a command that was discarded because of a limit, and whose reply is the given error.
     *
     * @param name the verb, if it begins or ends a transaction; otherwise empty
     */
    static Command rejected(String name, RedisError error) {
        return new Command(List.of(name), null, error);
    }

    /** Returns the error of a {@linkplain #rejected rejected} command, or {@code null} for any other command. */
    RedisError rejection() {
        return rejection;
    }

    /** Whether the command has this verb, regardless of its arguments. */
    boolean is(Verb other) {
        return verb == other;
    }

    /** @throws RedisError if the verb is unknown, or the number of words is wrong */
    Verb verb() {
        if (verb == null) {
            throw unknownCommandError();
        }
        if (verb.arity > 0 ? size() != verb.arity : size() < -verb.arity) {
            throw RedisError.arguments(verb.label());
        }
        return verb;
    }

    boolean isWrite() {
        return verb != null && verb.kind == Kind.WRITE;
    }

    /** Returns when the command arrived. */
    TapRequest.Age age() {
        return age;
    }

    int size() {
        return words.size();
    }

    int bytesInMemory() {
        int bytes = 0;
        for (int i = 0; i < size(); i++) {
            bytes += word(i).length() + WORD_OVERHEAD_BYTES;
        }
        return bytes;
    }

    String word(int index) {
        return words.get(index);
    }

    List<String> wordsFrom(int index) {
        return words.subList(index, size());
    }

    /** Returns a case-insensitive word in lower case. */
    String option(int index) {
        return word(index).toLowerCase(Locale.ROOT);
    }

    long integer(int index) {
        return integer(index, "ERR value is not an integer or out of range");
    }

    long integer(int index, String error) {
        try {
            return Long.parseLong(word(index));
        } catch (NumberFormatException e) {
            throw new RedisError(error);
        }
    }

    /**
     * Parses a key, which is a post or {@code ~RELATION:TARGET}. No post has an id of the second form.
     *
     * @throws RedisError if the id is invalid or the relation is not declared
     */
    Subject subject(int index, Relations relations) {
        String key = word(index);
        Matcher named = key.startsWith("~") ? RELATION_KEY.matcher(key) : null;
        if (named == null || !named.lookingAt()) {
            return Subject.post(postId(key));
        }
        try {
            return target(relations.require(named.group(1)), key.substring(named.end()));
        } catch (ServiceException e) {
            throw new RedisError("ERR post: ids like this are reserved for relations; " + e.getMessage());
        }
    }

    /** @throws RedisError if the word is not a valid id */
    static Subject target(Relation relation, String word) {
        return new Subject(relation, id(Ids::checkUnreserved, "target", word));
    }

    /** Returns the register keys for a command of the form {@code VERB key user...}. */
    List<RegisterKey> registerKeys(Subject subject) {
        List<RegisterKey> keys = new ArrayList<>(size() - 2);
        for (int i = 2; i < size(); i++) {
            keys.add(new RegisterKey(subject, userId(word(i))));
        }
        return keys;
    }

    /**
     * @throws RedisError if the word is not a valid post id; see {@link Ids#checkUnreserved}
     */
    static String postId(String word) {
        return id(Ids::checkUnreserved, "post", word);
    }

    /**
     * @throws RedisError if the word is not a valid user id; see {@link Ids#checkAccountOrVisitor}
     */
    static String userId(String word) {
        return id(Ids::checkAccountOrVisitor, "user", word);
    }

    /** Decodes UTF-8 strictly, because two different words must never map to the same id. */
    private static String id(BinaryOperator<String> rule, String what, String word) {
        try {
            if (isAscii(word)) {
                return rule.apply(what, word);
            }
            ByteBuffer bytes = StandardCharsets.ISO_8859_1.encode(word);
            return rule.apply(
                    what, StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
        } catch (CharacterCodingException e) {
            String remedy = word.startsWith(JAVA_SERIALIZATION) ? "; in Spring, use StringRedisTemplate" : "";
            throw new RedisError("ERR " + what + ": is not UTF-8" + remedy);
        } catch (IllegalArgumentException e) {
            throw new RedisError("ERR " + e.getMessage());
        }
    }

    /** Encodes an id as a word; the inverse of {@link #id}. */
    static String wordOf(String id) {
        return isAscii(id) ? id : new String(Ids.utf8(id), StandardCharsets.ISO_8859_1);
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    RedisError unknownSubcommand() {
        return new RedisError("ERR unknown subcommand " + quoted(1) + ". Try " + verb + " HELP.");
    }

    String quoted(int index) {
        return "'" + word(index).substring(0, Math.min(word(index).length(), QUOTED_MAX)) + "'";
    }

    /** Builds the error for an unknown command, and suggests alternatives to those that like counters commonly use. */
    private RedisError unknownCommandError() {
        String reason = switch (option(0)) {
            case "del", "unlink", "expire", "flushdb", "flushall" ->
                "other regions may have likes that this node has not seen; remove likes with SREM";
            case "set", "incr", "incrby", "decr", "decrby" -> "a count is derived from its likes; use SADD and SREM";
            case "eval", "evalsha", "script" -> "SADD and SREM already count each user once, without a script";
            case "wait" -> "a write is already durable in the region when its reply is sent";
            case "publish" -> "the node publishes each changed count itself; use SUBSCRIBE likes:POST";
            case "watch" -> "regions write without coordination, so no node can guard a key";
            default -> null;
        };
        if (reason != null) {
            return new RedisError("ERR '" + option(0) + "' is not supported: " + reason);
        }
        StringBuilder arguments = new StringBuilder();
        for (int i = 1; i < size() && arguments.length() < QUOTED_MAX; i++) {
            arguments.append(quoted(i)).append(' ');
        }
        return new RedisError("ERR unknown command " + quoted(0) + ", with args beginning with: " + arguments);
    }
}
