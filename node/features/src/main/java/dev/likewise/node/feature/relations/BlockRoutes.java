package dev.likewise.node.feature.relations;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.Admission;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.store.ShardReader.PresentElement;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routes with which users keep others away: blocks, restrictions and the removal of followers. A gateway runs them
 * itself, because a block and the follow that it ends can be in different cells.
 *
 * <p>Blocks are always enabled, because they also hide names in the lists of likers.
 */
public record BlockRoutes(SharedServices shared) implements Feature {
    private static final int USERS_PER_PAGE = 50;
    private static final String OTHER = "other";

    private record UsersPage(List<String> users, Optional<String> nextCursor) {}

    @Override
    public List<RouteSpec> routes() {
        return Stream.concat(routes("/v1/me/blocked", Relation.BLOCKS), routes("/v1/me/restricted", Relation.RESTRICTS))
                .map(shared.services()::requiringClusterData)
                .toList();
    }

    /** Returns the routes that read and change the caller's list in a relation. */
    private Stream<RouteSpec> routes(String path, Relation relation) {
        Route update = (request, responder) -> update(relation, request, responder);
        return Stream.of(
                RouteSpec.get(path, (request, responder) -> list(relation, request, responder)),
                RouteSpec.change(HttpMethod.PUT, path + "/{other}", update),
                RouteSpec.change(HttpMethod.DELETE, path + "/{other}", update));
    }

    private void list(Relation relation, Request request, Responder responder) {
        Subject subject = new Subject(relation, account(request));
        int limit = Cursor.limit(request, USERS_PER_PAGE);
        Cursor cursors = new Cursor(shared.services().view().cursorScope());
        String list = relation + " of " + subject.id();
        String after = cursors.of(request, list, Cursor::id).orElse("");
        shared.reader().respondCold(responder, reader -> {
            List<String> users = reader.elementsAfter(subject, after, limit + 1).stream()
                    .map(PresentElement::element)
                    .toList();
            Optional<String> next = users.size() > limit
                    ? Optional.of(cursors.encode(list, Ids.utf8(users.get(limit - 1))))
                    : Optional.empty();
            return Responses.ok(
                    Responses.PRIVATE, new UsersPage(users.stream().limit(limit).toList(), next));
        });
    }

    /** A block is written before the removals, so that the other user cannot follow again in between. */
    private void update(Relation relation, Request request, Responder responder) {
        boolean adds = request.method().equals(HttpMethod.PUT);
        RegisterKey key = new RegisterKey(new Subject(relation, account(request)), request.pathId(OTHER));
        Admission.requireAnotherUser(key);
        List<RegisterUpdate> removals = adds && relation == Relation.BLOCKS ? removals(request) : List.of();
        shared.writer()
                .write(
                        request,
                        responder,
                        List.of(RegisterUpdate.set(key, adds)),
                        result -> endFollows(request, responder, removals));
    }

    /** The block is already durable, so a removal that fails is left to the background check. */
    private void endFollows(Request request, Responder responder, List<RegisterUpdate> removals) {
        if (removals.isEmpty()) {
            responder.respond(Responses.noContent());
            return;
        }
        Requester lenient = responder.onRejection(problem -> {
            removals.forEach(removal -> shared.followers().recheckLater(removal.key()));
            responder.respond(Responses.noContent());
        });
        lenient.guard(() -> shared.writer()
                .writeNow(request, lenient, removals, result -> responder.respond(Responses.noContent())));
    }

    /** {@code DELETE /v1/me/followers/{other}}. */
    void removeFollower(Request request, Responder responder) {
        List<RegisterUpdate> removals = removals(request);
        shared.services().writes().requireInThisCell(request.pathId(OTHER));
        if (removals.isEmpty()) {
            throw new ServiceException(
                    ErrorCode.NOT_FOUND, "users have no followers here (expected: a node with --relation follows)");
        }
        shared.writer().write(request, responder, removals, result -> responder.respond(Responses.noContent()));
    }

    /** An absent entry is removed too, because its tombstone wins over an earlier follow that has not replicated yet. */
    private List<RegisterUpdate> removals(Request request) {
        String user = account(request);
        return shared.followers().entries(request.pathId(OTHER), user).stream()
                .map(key -> RegisterUpdate.set(key, false))
                .toList();
    }

    private String account(Request request) {
        return shared.services().credentials().requireAccount(request);
    }
}
