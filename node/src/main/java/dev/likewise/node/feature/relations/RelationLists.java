package dev.likewise.node.feature.relations;

import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.service.Pages;
import dev.likewise.node.service.Pages.Page;
import dev.likewise.node.service.Pages.UserEntry;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Relations;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.store.ElementRow;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Lists a relation in both directions, such as the followers of a user and the users whom they follow. */
final class RelationLists {
    /** A user's targets have no counter, so they are counted by a scan, which this bounds. */
    private static final int COUNTED_MAX = 10_000;

    private static final String ACTOR = "actor";

    private final Services services;
    private final RegisterReader reader;
    private final Relations relations;
    private final Pages pages;

    private record UsersPage(List<UserEntry> users, Optional<String> nextCursor, boolean hidden) {}

    private record TargetEntry(String target, Instant at) {}

    private record TargetsPage(List<TargetEntry> targets, Optional<String> nextCursor) {}

    /** @param more whether the user has more targets than were counted */
    private record TargetCount(int count, boolean more) {}

    private record HiddenCount(boolean hidden) {}

    RelationLists(SharedServices shared) {
        this.services = shared.services();
        this.reader = shared.reader();
        this.relations = shared.relations();
        this.pages = new Pages(services);
    }

    /**
     * {@code GET /v1/relations/{relation}/{target}/users}. The list is hidden with the count, which it would reveal.
     */
    void users(Relation relation, Request request, Responder responder) {
        Subject subject = new Subject(relation, request.pathId(RelationsFeature.TARGET));
        Function<RegisterReader, Page<UserEntry>> read = pages.usersOf(request, subject);
        requireListAccess(relation, request);
        reader.respondCold(responder, from -> {
            Page<UserEntry> page = read.apply(from);
            return Responses.ok(
                    Responses.PRIVATE,
                    from.isHiddenByAuthor(subject, request.caller().user())
                            ? new UsersPage(List.of(), Optional.empty(), true)
                            : new UsersPage(page.entries(), page.nextCursor(), false));
        });
    }

    /** {@code GET /v1/me/relations/{relation}} and {@code /v1/users/{actor}/relations/{relation}}. */
    void targets(Relation relation, Request request, Responder responder) {
        String actor = actor(request);
        boolean own = actor.equals(request.caller().user());
        if (!own) {
            requireListAccess(relation, request);
        }
        Session session = own ? SessionToken.of(request, actor) : Session.EMPTY;
        Function<RegisterReader, Page<TargetEntry>> read =
                pages.subjectsOf(request, relation, actor, session, TargetEntry::new);
        reader.respondCold(responder, from -> {
            Page<TargetEntry> page = read.apply(from);
            return Responses.ok(Responses.PRIVATE, new TargetsPage(page.entries(), page.nextCursor()));
        });
    }

    /** {@code GET /v1/users/{actor}/relations/{relation}/count}. */
    void countTargets(Relation relation, Request request, Responder responder) {
        String actor = actor(request);
        String viewer = request.caller().user();
        boolean allowed = actor.equals(viewer)
                || relations.hasPublicCount(relation)
                || request.caller().has(Relations.READ_SCOPE);
        reader.respondCold(
                responder,
                from -> Responses.ok(
                        Responses.PRIVATE,
                        allowed && !from.hidesAllCounts(viewer)
                                ? count(from, relation, actor)
                                : new HiddenCount(true)));
    }

    private static TargetCount count(RegisterReader from, Relation relation, String actor) {
        Optional<ElementRow> after = Optional.empty();
        for (int counted = 0; counted < COUNTED_MAX; counted += Cursor.LIMIT_MAX) {
            List<ElementRow> rows = from.rowsOf(actor, relation, after, Cursor.LIMIT_MAX + 1);
            if (rows.size() <= Cursor.LIMIT_MAX) {
                return new TargetCount(counted + rows.size(), false);
            }
            after = Optional.of(rows.get(Cursor.LIMIT_MAX - 1));
        }
        return new TargetCount(COUNTED_MAX, true);
    }

    private String actor(Request request) {
        String actor = request.hasPath(ACTOR)
                ? request.pathId(ACTOR)
                : services.credentials().requireUser(request);
        services.writes().requireInThisCell(actor);
        return actor;
    }

    private void requireListAccess(Relation relation, Request request) {
        if (relations.hasPublicList(relation) && !request.caller().has(Relations.READ_SCOPE)) {
            pages.requireVisible(request);
        } else {
            services.credentials().requireScope(request, Relations.READ_SCOPE);
        }
    }
}
