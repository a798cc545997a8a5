package dev.likewise.node.feature.relations;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.service.Pages;
import dev.likewise.node.service.Pages.Page;
import dev.likewise.node.service.Pages.UserEntry;
import dev.likewise.node.service.Pages.UsersPage;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Lists a relation in both directions, such as the followers of a user and the users whom they follow. */
final class RelationLists {
    private static final String ACTOR = "actor";

    private final Services services;
    private final RegisterReader reader;
    private final Pages pages;

    private record UsersResponse(
            List<UserEntry> users,
            Optional<String> nextCursor,
            boolean hidden,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean sortedById) {}

    private record TargetEntry(String target, Instant at) {}

    private record TargetsPage(List<TargetEntry> targets, Optional<String> nextCursor) {}

    private record HiddenCount(boolean hidden) {}

    RelationLists(SharedServices shared) {
        this.services = shared.services();
        this.reader = shared.reader();
        this.pages = new Pages(shared);
    }

    /**
     * {@code GET /v1/relations/{relation}/{target}/users}. The list is hidden with the count, which it would reveal.
     */
    void users(Relation relation, Request request, Responder responder) {
        Subject subject = new Subject(relation, request.pathId(RelationsFeature.TARGET));
        Function<RegisterReader, UsersPage> read = pages.usersOf(request, subject, Optional.empty());
        reader.respondCold(responder, from -> {
            UsersPage page = read.apply(from);
            return Responses.ok(
                    Responses.PRIVATE,
                    Visibility.isHiddenByAuthor(from, subject, request.caller().user())
                            ? new UsersResponse(List.of(), Optional.empty(), true, false)
                            : new UsersResponse(page.entries(), page.nextCursor(), false, page.sortedById()));
        });
    }

    /** {@code GET /v1/me/relations/{relation}} and {@code /v1/users/{actor}/relations/{relation}}. */
    void targets(Relation relation, Request request, Responder responder) {
        String actor = actor(request);
        Session session = actor.equals(request.caller().user()) ? SessionToken.of(request, actor) : Session.EMPTY;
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
        reader.respondCold(responder, from -> {
            Optional<Pages.SubjectCount> count = pages.countSubjects(from, request.caller(), relation, actor);
            return Responses.ok(Responses.PRIVATE, count.isPresent() ? count.get() : new HiddenCount(true));
        });
    }

    private String actor(Request request) {
        String actor = request.hasPath(ACTOR)
                ? request.pathId(ACTOR)
                : services.credentials().requireUser(request);
        services.writes().requireInThisCell(actor);
        return actor;
    }
}
