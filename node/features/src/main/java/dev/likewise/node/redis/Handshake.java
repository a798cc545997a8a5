package dev.likewise.node.redis;

import dev.likewise.node.api.ServerView;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.auth.BearerCredentials;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.redis.Command.Verb;
import dev.likewise.node.service.Admission;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Holds a client's identity and executes the commands that libraries send on connecting. Runs on the event loop. */
final class Handshake {
    private static final String SCOPE = Admission.BATCH_SCOPE;
    /** The version that the server reports, from which clients decide which commands to use. */
    private static final String REDIS_VERSION = "7.0.0";

    private static final int NAME_BYTES_MAX = 256;

    private static final Caller TRUSTED = new Caller(null, Set.of(), true);

    private final Services services;
    private final RedisCounters counters;
    private final RedisConnection connection;
    private final Replies replies;
    private final ConnectionBudget budget;
    private final long id;
    private Caller caller;
    private String name;

    Handshake(
            Services services,
            RedisCounters counters,
            RedisConnection connection,
            Replies replies,
            ConnectionBudget budget,
            long id) {
        this.services = services;
        this.counters = counters;
        this.connection = connection;
        this.replies = replies;
        this.budget = budget;
        this.id = id;
        reset();
    }

    void reset() {
        caller = usesTokens(services) ? Caller.ANONYMOUS : TRUSTED;
        name = null;
        replies.setVersion(2);
    }

    /** Whether clients must authenticate. If not, the port listens only on loopback and trusts every client. */
    static boolean usesTokens(Services services) {
        return services.credentials() instanceof BearerCredentials;
    }

    Caller caller() {
        return caller;
    }

    /** Whether the client is authenticated. This becomes false again when its token expires or is revoked. */
    boolean isAuthenticated() {
        return caller.trusted()
                || (caller.has(SCOPE)
                        && caller.whyInvalid(services.clock().millis()).isEmpty());
    }

    /** Writes a refusal to the audit log, and returns its error. May be called from any thread. */
    RedisError refuse(Caller who, Command.Verb verb, String error) {
        services.credentials().recordRefusal(connection.chargedTo(), who, verb.label(), error);
        return new RedisError(error);
    }

    void requireAuthenticated(Command.Verb verb) {
        if (!isAuthenticated()) {
            throw refuse(
                    caller,
                    verb,
                    "NOAUTH " + caller.whyInvalid(services.clock().millis()).orElse("Authentication required."));
        }
    }

    /** Executes {@code AUTH [user] token}. The user argument is ignored, because the token identifies the user. */
    void auth(Command command) {
        if (command.size() > 3) {
            throw RedisError.syntax();
        }
        if (command.size() == 2 && !usesTokens(services)) {
            throw new RedisError("ERR AUTH <password> called without any password configured for the default user."
                    + " Are you sure your configuration is correct?");
        }
        authenticate(command.word(command.size() - 1), () -> Replies.Status.OK);
    }

    private void authenticate(String token, Supplier<Object> reply) {
        if (!usesTokens(services)) {
            // As in Redis, a default user without a password accepts any password.
            replies.add(reply.get());
            return;
        }
        connection.await(() -> services.credentials().identify(token, connection, found -> {
            if (found.has(SCOPE)) {
                caller = found;
                budget.authenticated();
                connection.resume(reply.get());
            } else {
                connection.resume(refuse(found, Command.Verb.AUTH, "WRONGPASS the token lacks the scope " + SCOPE));
            }
        }));
    }

    /** Executes {@code HELLO [version [AUTH user token] [SETNAME name]]}. */
    void hello(Command command) {
        long version = command.size() == 1
                ? replies.version()
                : command.integer(1, "ERR Protocol version is not an integer or out of range");
        if (version != 2 && version != 3) {
            throw new RedisError("NOPROTO unsupported protocol version");
        }
        String token = null;
        String given = name;
        int at = 2;
        while (at < command.size()) {
            if (command.option(at).equals("auth") && at + 2 < command.size()) {
                token = command.word(at + 2);
                at += 3;
            } else if (command.option(at).equals("setname") && at + 1 < command.size()) {
                given = checkedName(command.word(at + 1));
                at += 2;
            } else {
                throw new RedisError("ERR Syntax error in HELLO option " + command.quoted(at));
            }
        }
        String newName = given;
        if (token == null) {
            requireAuthenticated(command.verb());
            replies.add(helloReply((int) version, newName));
        } else {
            authenticate(token, () -> helloReply((int) version, newName));
        }
    }

    private Map<String, Object> helloReply(int version, String newName) {
        replies.setVersion(version);
        name = newName;
        Map<String, Object> greeting = new LinkedHashMap<>();
        greeting.put("server", "likewise");
        greeting.put("version", REDIS_VERSION);
        greeting.put("proto", version);
        greeting.put("id", id);
        greeting.put("mode", "standalone");
        greeting.put("role", "master");
        greeting.put("modules", List.of());
        return greeting;
    }

    private static String checkedName(String name) {
        if (name.length() > NAME_BYTES_MAX) {
            throw RedisError.tooLarge("a client name may have at most " + NAME_BYTES_MAX + " bytes");
        }
        if (!name.matches("[!-~]*")) {
            throw new RedisError("ERR Client names cannot contain spaces, newlines or special characters.");
        }
        return name.isEmpty() ? null : name;
    }

    Object client(Command command) {
        int words = switch (command.option(1)) {
            case "id", "getname", "info", "help" -> 2;
            case "setname" -> 3;
            case "setinfo" -> 4;
            default -> throw command.unknownSubcommand();
        };
        if (command.size() != words) {
            throw RedisError.arguments("client|" + command.option(1));
        }
        return switch (command.option(1)) {
            case "id" -> id;
            case "getname" -> name;
            case "info" ->
                "id=" + id + " name=" + (name == null ? "" : name) + " db=0 resp=" + replies.version() + "\n";
            case "help" -> List.of("ID", "INFO", "GETNAME", "SETNAME <name>", "SETINFO <attribute> <value>");
            case "setname" -> {
                name = checkedName(command.word(2));
                yield Replies.Status.OK;
            }
            default -> Replies.Status.OK;
        };
    }

    static Object select(Command command) {
        return command.integer(1) == 0 ? Replies.Status.OK : new RedisError("ERR DB index is out of range");
    }

    /** Executes {@code COMMAND}. {@code DOCS} is not supported, so redis-cli falls back to its built-in help. */
    static Object commands(Command command) {
        Stream<Verb> verbs =
                command.size() > 2 ? command.wordsFrom(2).stream().map(Verb::byName) : Stream.of(Verb.values());
        return switch (command.size() == 1 ? "info" : command.option(1)) {
            case "info" ->
                verbs.map(verb -> verb == null ? null : describe(verb)).toList();
            case "count" -> command.size() == 2 ? verbs.count() : RedisError.arguments("command|count");
            case "list" -> command.size() == 2 ? verbs.map(Verb::label).toList() : RedisError.syntax();
            case "help" -> List.of("COUNT", "LIST", "INFO [<command> ...]");
            default -> command.unknownSubcommand();
        };
    }

    /**
     * Returns the name, arity, flags, first and last key position, key step and (empty) ACL categories of a command.
     */
    private static List<Object> describe(Verb verb) {
        String flag = switch (verb.kind) {
            case WRITE -> "write";
            case QUERY -> "readonly";
            case SUBSCRIPTION -> "pubsub";
            case CONNECTION -> "fast";
        };
        int key = verb.kind == Command.Kind.WRITE || verb.kind == Command.Kind.QUERY ? 1 : 0;
        int lastKey = verb == Verb.MGET || verb == Verb.EXISTS || verb == Verb.SINTER ? -1 : key;
        return List.of(verb.label(), verb.arity, List.of(flag), key, lastKey, key, List.of());
    }

    String info(Command command) {
        ServerView view = services.view();

        Set<String> requested =
                IntStream.range(1, command.size()).mapToObj(command::option).collect(Collectors.toSet());
        boolean all = requested.isEmpty() || !Collections.disjoint(requested, Set.of("all", "default", "everything"));
        return Stream.of(
                        List.of(
                                "Server",
                                "redis_version:" + REDIS_VERSION,
                                "redis_mode:standalone",
                                "server_name:likewise"),
                        List.of("Clients", "connected_clients:" + counters.connections()),
                        List.of("Persistence", "loading:" + (view.isJoining() ? 1 : 0)),
                        List.of("Stats", "total_commands_processed:" + counters.commands()),
                        List.of("Replication", "role:master"),
                        List.of("Cluster", "cluster_enabled:0"),
                        List.of(
                                "Likewise",
                                "region:" + view.regionName(),
                                "node:" + view.name(),
                                "ready:" + (services.notReady().isEmpty() ? 1 : 0)))
                .filter(section -> all || requested.contains(section.get(0).toLowerCase(Locale.ROOT)))
                .map(section -> "# " + String.join("\r\n", section) + "\r\n")
                .collect(Collectors.joining("\r\n"));
    }
}
