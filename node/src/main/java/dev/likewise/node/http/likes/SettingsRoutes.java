package dev.likewise.node.http.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.likes.RegisterWriter.Write;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.replication.store.ShardReader.PresentMember;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * {@code /v1/posts/{post}/settings}: a post's author, and whether its count is hidden. {@code /v1/me/settings}: whether
 * the user wants to see counts. A PUT replaces all values. Settings are registers that take the same way as taps, so
 * the last PUT wins in every region.
 */
final class SettingsRoutes {
    private static final String AUTHOR = "author";
    private static final String HIDE_COUNT = "hide_count";
    private static final String HIDE_COUNTS = "hide_counts";

    private final Services services;
    private final KeyedLock<String> locks = new KeyedLock<>();

    SettingsRoutes(Services services) {
        this.services = services;
    }

    void ofPost(Request request, Responder responder) {
        String post = request.pathId("post");
        services.respondFromDisk(
                responder, () -> postAnswer(post, services.reader().author(post), isSet(RegisterKey.hideCount(post))));
    }

    void changePost(Request request, Responder responder) {
        String post = request.pathId("post");
        services.credentials().requireScope(request, PostPolicy.WRITE_SCOPE);
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of(AUTHOR, HIDE_COUNT));
        Optional<String> author = body.idOrNull(AUTHOR);
        body.require(HIDE_COUNT);
        boolean hide = body.flag(HIDE_COUNT, false);
        // Without the lock, two requests could each remove the other's author.
        locks.acquire(post, responder, releasing -> {
            Runnable change =
                    () -> write(request, postChanges(post, author, hide), releasing, postAnswer(post, author, hide));
            services.pool().run(releasing, change);
        });
    }

    /** The new author comes first: if a later write fails, that author has the highest stamp already. May block. */
    private List<Write> postChanges(String post, Optional<String> author, boolean hide) {
        List<PresentMember> before = services.reader().namedAuthors(post);
        Subject authors = new Subject(Relation.AUTHOR, post);
        List<Write> changes = new ArrayList<>();
        author.ifPresent(id -> changes.add(Write.set(new RegisterKey(authors, id), true)));
        for (PresentMember named : before) {
            if (!author.equals(Optional.of(named.member()))) {
                changes.add(Write.set(new RegisterKey(authors, named.member()), false));
            }
        }
        if (author.isPresent() && changes.size() > 1) {
            // The lock holds on this node only. If two nodes remove each other's author, the last write still names
            // one.
            changes.add(changes.get(0));
        }
        changes.add(Write.set(RegisterKey.hideCount(post), hide));
        return changes;
    }

    private static Response postAnswer(String post, Optional<String> author, boolean hide) {
        return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, Json.object(json -> {
            json.writeStringField("post", post);
            json.writeStringField(AUTHOR, author.orElse(null));
            json.writeBooleanField(HIDE_COUNT, hide);
        }));
    }

    void ofViewer(Request request, Responder responder) {
        String user = services.credentials().requireUser(request);
        services.respondFromDisk(responder, () -> viewerAnswer(user, isSet(RegisterKey.hideAllCounts(user))));
    }

    void changeViewer(Request request, Responder responder) {
        String user = services.credentials().requireUser(request);
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of(HIDE_COUNTS));
        body.require(HIDE_COUNTS);
        boolean hide = body.flag(HIDE_COUNTS, false);
        Write change = Write.set(RegisterKey.hideAllCounts(user), hide);
        write(request, List.of(change), responder, viewerAnswer(user, hide));
    }

    private static Response viewerAnswer(String user, boolean hide) {
        return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, Json.object(json -> {
            json.writeStringField("user", user);
            json.writeBooleanField(HIDE_COUNTS, hide);
        }));
    }

    private boolean isSet(RegisterKey flag) {
        return services.reader().register(flag).present();
    }

    private void write(Request request, List<Write> changes, Responder responder, Response done) {
        services.writer().write(request, responder, changes, result -> responder.respond(done));
    }
}
