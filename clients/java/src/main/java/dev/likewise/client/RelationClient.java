package dev.likewise.client;

import static dev.likewise.client.Transport.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One named relation, such as {@code follows}, as one user. A <i>target</i> is a post or a user, depending on the
 * relation. Writes have the guarantees of likes.
 */
public final class RelationClient {
    /** This many ids of the maximum length fit into a request line when they are percent-encoded. */
    private static final int LOOKUP_TARGETS_MAX = 40;

    private final Sender sender;
    private final String user;
    private final String relation;

    RelationClient(Sender sender, String user, String relation) {
        this.sender = sender;
        this.user = user;
        this.relation = relation;
    }

    /** Adds a target, for example to follow a user. If it is already there, nothing changes. */
    public RelationResult add(String target) {
        return await(addAsync(target));
    }

    /** The asynchronous form of {@link #add}. */
    public CompletableFuture<RelationResult> addAsync(String target) {
        return write("PUT", target);
    }

    /** Removes a target. If it is not there, nothing changes. */
    public RelationResult remove(String target) {
        return await(removeAsync(target));
    }

    /** The asynchronous form of {@link #remove}. */
    public CompletableFuture<RelationResult> removeAsync(String target) {
        return write("DELETE", target);
    }

    private CompletableFuture<RelationResult> write(String method, String target) {
        Request request = Request.write(method, "/v1/me/relations/{relation}/{target}", relation, target);
        return sender.send(request.as(user).asNewTap(), RelationResult::of);
    }

    /**
     * Returns the count of each target and whether the user has it, in the given order.
     *
     * @throws UnavailableException also if the user's cell is unreachable, so that a block is never reported as absent
     */
    public Map<String, RelationState> lookup(Collection<String> targets) {
        return await(lookupAsync(targets));
    }

    /** The asynchronous form of {@link #lookup}. */
    public CompletableFuture<Map<String, RelationState>> lookupAsync(Collection<String> targets) {
        // Commas separate the ids in a query even if they are encoded.
        boolean hasComma = targets.stream().anyMatch(target -> target.contains(","));
        return Transport.inChunks(targets, hasComma ? 1 : LOOKUP_TARGETS_MAX, hasComma ? this::readOne : this::readMany)
                .thenApply(states -> {
                    if (states.values().stream()
                            .anyMatch(state -> state.unavailable().contains("active"))) {
                        throw new UnavailableException("the user's cell is unreachable", null, null);
                    }
                    return states;
                });
    }

    private CompletableFuture<Map<String, RelationState>> readOne(List<String> chunk) {
        String target = chunk.get(0);
        Request request = Request.read("GET", "/v1/relations/{relation}/{target}", relation, target);
        return sender.send(request.as(user), json -> Map.of(target, Json.read(json, RelationState.class)));
    }

    private CompletableFuture<Map<String, RelationState>> readMany(List<String> chunk) {
        Request request =
                Request.read("GET", "/v1/relations/{relation}", relation).query("targets", String.join(",", chunk));
        return sender.send(request.as(user), json -> {
            JsonNode states = json.required("targets");
            return chunk.stream()
                    .collect(Collectors.toMap(
                            Function.identity(), target -> Json.read(states.required(target), RelationState.class)));
        });
    }

    /** Lists the users of a target, such as its followers: newest first, or by id above 5,000. */
    public Listing<Listing.Entry> users(String target) {
        return Listing.ofEntries(
                sender,
                () -> Request.read("GET", "/v1/relations/{relation}/{target}/users", relation, target)
                        .as(user),
                "users",
                "user");
    }

    /** Lists this user's own targets, newest first. */
    public Listing<Listing.Entry> targets() {
        return Listing.ofEntries(
                sender,
                () -> Request.read("GET", "/v1/me/relations/{relation}", relation)
                        .as(user),
                "targets",
                "target");
    }

    /** Lists another user's targets, newest first. */
    public Listing<Listing.Entry> targetsOf(String other) {
        return Listing.ofEntries(
                sender,
                () -> Request.read("GET", "/v1/users/{user}/relations/{relation}", other, relation)
                        .as(user),
                "targets",
                "target");
    }
}
