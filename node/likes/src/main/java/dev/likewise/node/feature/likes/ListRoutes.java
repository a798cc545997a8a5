package dev.likewise.node.feature.likes;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.service.LikerSample;
import dev.likewise.node.service.Pages;
import dev.likewise.node.service.Pages.Page;
import dev.likewise.node.service.Pages.UserEntry;
import dev.likewise.node.service.Pages.UsersPage;
import dev.likewise.node.service.Reactions;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The routes that list the likers of a post and the likes of a user. */
final class ListRoutes {
    private final Services services;
    private final RegisterReader reader;
    private final Pages pages;
    private final Reactions reactions;
    private final LikerSample sample;

    private record LikersPage(
            List<UserEntry> likers,
            Optional<String> nextCursor,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean sortedById) {}

    private record PostEntry(String post, Instant at) {}

    private record LikesPage(List<PostEntry> likes, Optional<String> nextCursor) {}

    ListRoutes(SharedServices shared, LikerSample sample) {
        this.services = shared.services();
        this.reader = shared.reader();
        this.pages = new Pages(shared);
        this.reactions = shared.reactions();
        this.sample = sample;
    }

    /** {@code GET /v1/posts/{post}/likers}: the likers of a post, newest first and excluding visitors. */
    void likers(Request request, Responder responder) {
        Subject post = Subject.post(request.pathId("post"));
        Optional<String> reaction = Optional.ofNullable(request.query().text(Reactions.FIELD))
                .map(name -> reactions.name(reactions.kind(name)));
        Function<RegisterReader, UsersPage> read = pages.usersOf(request, post, reaction);
        reader.respondCold(responder, from -> {
            // A filtered sample is not refilled, because each reaction would reveal further likers of a hidden count.
            UsersPage page = Visibility.isHidden(from, post, request.caller().user())
                    ? new UsersPage(
                            sample.ofHiddenCount(from, request, post.id()).stream()
                                    .filter(liker -> liker.matches(reaction))
                                    .toList(),
                            Optional.empty(),
                            false)
                    : read.apply(from);
            return Responses.ok(
                    Responses.PRIVATE, new LikersPage(page.entries(), page.nextCursor(), page.sortedById()));
        });
    }

    /** {@code GET /v1/me/likes}: the user's likes, newest first. */
    void myLikes(Request request, Responder responder) {
        if (request.query().text("post") != null) {
            throw ServiceException.field(
                    "post", "post: not a parameter of this list (expected: /v1/me/liked?posts= to look up one post)");
        }
        String user = services.credentials().requireUser(request);
        Session session = SessionToken.of(request, user);
        Function<RegisterReader, Page<PostEntry>> read =
                pages.subjectsOf(request, Relation.LIKE, user, session, PostEntry::new);
        reader.respondCold(responder, from -> {
            Page<PostEntry> page = read.apply(from);
            return Responses.ok(Responses.PRIVATE, new LikesPage(page.entries(), page.nextCursor()))
                    .with(Responses.SESSION, SessionToken.encode(user, session));
        });
    }
}
