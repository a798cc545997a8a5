package dev.likewise.cli.client;

import dev.likewise.cli.client.NodeClient.ListPage;
import dev.likewise.node.json.JsonObject;
import java.util.Optional;
import java.util.OptionalLong;

/** Calls the routes of one named relation. Each method throws {@link Refused} or {@link Unreachable}. */
public final class RelationClient {
    private final Caller caller;
    private final CallerIdentity who;
    private final String relation;

    RelationClient(Caller caller, CallerIdentity who, String relation) {
        this.caller = caller;
        this.who = who;
        this.relation = relation;
    }

    /** Adds or removes a target of the user, and returns whether that has changed anything. */
    public NodeResponse<Boolean> set(String target, boolean active) {
        return caller.send(
                who.call(active ? "PUT" : "DELETE", "v1", "me", "relations", relation, target),
                json -> json.flag("changed"));
    }

    /** Returns the number of a target's users, or empty if it is private or hidden. */
    public NodeResponse<OptionalLong> countUsers(String target) {
        return caller.send(who.call("GET", "v1", "relations", relation, target), RelationClient::countIn);
    }

    /** Returns the number of a user's targets, or empty if it is private or hidden. */
    public NodeResponse<OptionalLong> countTargets(String user) {
        return caller.send(
                who.call("GET", "v1", "users", user, "relations", relation, "count"), RelationClient::countIn);
    }

    private static OptionalLong countIn(JsonObject json) {
        return json.optionalFlag("hidden") ? OptionalLong.empty() : OptionalLong.of(json.number("count"));
    }

    /** Lists the users of a target, ordered by id. */
    public ListPage users(String target, Optional<String> cursor, int limit) {
        return NodeClient.page(
                caller, who.call("GET", "v1", "relations", relation, target, "users"), cursor, limit, "users", "user");
    }

    /** Lists the targets of a user, or of the caller if that is empty, newest first. */
    public ListPage targets(Optional<String> user, Optional<String> cursor, int limit) {
        HttpCall call = user.map(id -> who.call("GET", "v1", "users", id, "relations", relation))
                .orElseGet(() -> who.call("GET", "v1", "me", "relations", relation));
        return NodeClient.page(caller, call, cursor, limit, "targets", "target");
    }
}
