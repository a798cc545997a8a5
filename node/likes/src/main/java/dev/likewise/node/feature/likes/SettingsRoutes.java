package dev.likewise.node.feature.likes;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.service.Ban;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The routes for settings. {@code /v1/posts/{post}/settings} has a post's author and whether its count is hidden, and
 * {@code /v1/me/settings} has whether the user wants to see counts. A PUT replaces all values. Settings are registers
 * that replicate like taps, so the last PUT wins in every region.
 */
final class SettingsRoutes {

    private final SharedServices shared;
    private final Services services;
    private final KeyedLock<String> locks = new KeyedLock<>();

    private record PostSettings(String post, Optional<String> author, boolean hideCount) {}

    /** @param ban only in the response to a read */
    private record UserSettings(
            String user,
            boolean hideCounts,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Ban> ban) {}

    private record PostSettingsBody(
            @JsonProperty(required = true) @JsonSetter(nulls = Nulls.AS_EMPTY)
            Optional<String> author,

            @JsonProperty(required = true) boolean hideCount) {}

    private record UserSettingsBody(
            @JsonProperty(required = true) boolean hideCounts) {}

    SettingsRoutes(SharedServices shared) {
        this.shared = shared;
        this.services = shared.services();
    }

    void getPostSettings(Request request, Responder responder) {
        String post = request.pathId("post");
        services.writes().requireInThisCell(RegisterKey.hideCount(post));
        shared.reader()
                .respondCold(
                        responder,
                        reader -> postResponse(post, reader.author(post), isSet(reader, RegisterKey.hideCount(post))));
    }

    void putPostSettings(Request request, Responder responder) {
        String post = request.pathId("post");
        services.credentials().requireScope(request, Caller.POSTS_SCOPE);
        PostSettingsBody body = JsonBody.read(request.body(), PostSettingsBody.class);
        Optional<String> author = body.author().map(id -> Query.checkedId("author", id));
        boolean hide = body.hideCount();
        // Without the lock, two requests could each remove the other's author.
        locks.acquire(post, responder, releasing -> {
            Runnable change =
                    () -> write(request, postChanges(post, author, hide), releasing, postResponse(post, author, hide));
            services.pool().run(releasing, change);
        });
    }

    /**
     * Returns the writes that replace a post's settings. The new author is written first, so that it already has the
     * highest stamp if a later write fails. May block.
     */
    private List<RegisterUpdate> postChanges(String post, Optional<String> author, boolean hide) {
        List<PresentElement> previousAuthors = shared.reader().authorRegisters(post);
        Subject authors = new Subject(Relation.AUTHOR, post);
        List<RegisterUpdate> changes = new ArrayList<>();
        author.ifPresent(id -> changes.add(RegisterUpdate.set(new RegisterKey(authors, id), true)));
        for (PresentElement named : previousAuthors) {
            if (!author.equals(Optional.of(named.element()))) {
                changes.add(RegisterUpdate.set(new RegisterKey(authors, named.element()), false));
            }
        }
        if (author.isPresent() && changes.size() > 1) {
            // The lock is local to this node. If two nodes remove each other's author, this final write restores one.
            changes.add(changes.get(0));
        }
        changes.add(RegisterUpdate.set(RegisterKey.hideCount(post), hide));
        return changes;
    }

    private static Response postResponse(String post, Optional<String> author, boolean hide) {
        return Responses.ok(Responses.PRIVATE, new PostSettings(post, author, hide));
    }

    void getUserSettings(Request request, Responder responder) {
        String user = services.credentials().requireUser(request);
        shared.reader()
                .respondCold(
                        responder,
                        reader -> userResponse(
                                user,
                                isSet(reader, RegisterKey.hideAllCounts(user)),
                                shared.bans().read(reader, user)));
    }

    void putUserSettings(Request request, Responder responder) {
        String user = services.credentials().requireUser(request);
        boolean hide = JsonBody.read(request.body(), UserSettingsBody.class).hideCounts();
        RegisterUpdate change = RegisterUpdate.set(RegisterKey.hideAllCounts(user), hide);
        write(request, List.of(change), responder, userResponse(user, hide, Optional.empty()));
    }

    private static Response userResponse(String user, boolean hide, Optional<Ban> ban) {
        return Responses.ok(Responses.PRIVATE, new UserSettings(user, hide, ban));
    }

    private static boolean isSet(RegisterReader reader, RegisterKey flag) {
        return reader.register(flag).present();
    }

    private void write(Request request, List<RegisterUpdate> changes, Responder responder, Response done) {
        shared.writer().write(request, responder, changes, result -> responder.respond(done));
    }
}
