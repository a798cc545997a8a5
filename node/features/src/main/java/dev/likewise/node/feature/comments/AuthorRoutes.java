package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.service.RegisterWriter.RegisterUpdate;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;

/** The routes for the authors of posts: comment settings, pins and hidden words. */
final class AuthorRoutes {
    private final CommentAdmission admission;
    private final Services services;

    /** Without this lock, concurrent requests could each find room for one more pin. */
    private final KeyedLock<String> pinLock = new KeyedLock<>();

    private record WordList(List<String> words) {}

    AuthorRoutes(SharedServices shared, CommentAdmission admission) {
        this.admission = admission;
        this.services = shared.services();
    }

    /** {@code GET /v1/posts/{post}/comment-settings}. */
    void getPolicy(Request request, Exchange exchange) {
        String post = request.pathId("post");
        services.respondFromDisk(exchange, () -> ok(PostPolicy.of(exchange.reader(), post)));
    }

    /** {@code PUT /v1/posts/{post}/comment-settings}. */
    void putPolicy(Request request, Exchange exchange) {
        Discussion discussion = exchange.discussion(request.caller().user());
        PostPolicy policy = JsonBody.read(request.body(), PostPolicy.class);
        services.pool().run(exchange, () -> {
            requireAuthor(request, discussion);
            requireNotBannedAuthor(exchange, discussion);
            write(
                    request,
                    exchange,
                    RegisterUpdate.put(PostPolicy.key(discussion.post()), policy.toBody()),
                    ok(policy));
        });
    }

    private void requireAuthor(Request request, Discussion discussion) {
        if (!discussion.isViewerPostAuthor()) {
            services.credentials().requireScope(request, Caller.POSTS_SCOPE);
        }
    }

    private void requireNotBannedAuthor(Exchange exchange, Discussion discussion) {
        if (discussion.isViewerPostAuthor()) {
            admission.requireNotBanned(exchange, discussion.viewer());
        }
    }

    /** {@code PUT} and {@code DELETE /v1/posts/{post}/comments/{id}/pin}. */
    void pin(Request request, Exchange exchange) {
        Discussion discussion = exchange.discussion(request.caller().user());
        String id = CommentRequests.id(request);
        boolean pin = request.method().equals(HttpMethod.PUT);
        // Authorize before locking, so that other users cannot delay the author.
        services.pool().run(exchange, () -> {
            requireAuthor(request, discussion);
            pinLock.acquire(
                    discussion.post(),
                    exchange,
                    releasing -> services.pool().run(releasing, () -> {
                        if (pin) {
                            requirePinnable(discussion, id);
                            requireNotBannedAuthor(exchange, discussion);
                        }
                        List<RegisterUpdate> writes = pin
                                ? new CommentWrites(discussion).pin(id)
                                : List.of(RegisterUpdate.set(RegisterKey.pin(discussion.post(), id), false));
                        exchange.writer()
                                .write(request, releasing, writes, result -> releasing.respond(Responses.noContent()));
                    }));
        });
    }

    private static void requirePinnable(Discussion discussion, String id) {
        Discussion.CommentRow row = discussion.require(id, discussion::canSeeUndeleted);
        if (row.isReply() || row.status() != CommentStatus.VISIBLE) {
            throw new ServiceException(ErrorCode.CONFLICT, "only a visible top-level comment can be pinned");
        }
        List<String> pins = discussion
                .commentsWithPins()
                .filter(discussion::occupiesPin)
                .map(Discussion.CommentRow::id)
                .toList();
        if (!pins.contains(id) && pins.size() >= Discussion.PINS_MAX) {
            throw new ServiceException(
                    ErrorCode.CONFLICT,
                    "the post has " + Discussion.PINS_MAX + " pinned comments; unpin one first: "
                            + String.join(", ", pins));
        }
    }

    /** {@code GET /v1/me/hidden-words}. */
    void words(Request request, Exchange exchange) {
        RegisterKey key = AuthorRules.wordsKey(services.credentials().requireAccount(request));
        services.respondFromDisk(
                exchange,
                () -> ok(new WordList(
                        HiddenWords.fromBody(exchange.reader().register(key).body()))));
    }

    /** {@code PUT /v1/me/hidden-words}. */
    void putHiddenWords(Request request, Exchange exchange) {
        String author = services.credentials().requireAccount(request);
        RegisterKey key = AuthorRules.wordsKey(author);
        // Validating the words needs ICU data, which must not be loaded or searched on an event loop.
        services.pool().run(exchange, () -> {
            List<String> words = HiddenWords.parse(request.body());
            Body body = HiddenWords.toBody(words);
            admission.chargeHiddenWords(request, author, body.size());
            write(
                    request,
                    exchange,
                    words.isEmpty() ? RegisterUpdate.set(key, false) : RegisterUpdate.put(key, body),
                    ok(new WordList(words)));
        });
    }

    private static void write(Request request, Exchange exchange, RegisterUpdate write, Response done) {
        exchange.writer().write(request, exchange, List.of(write), result -> exchange.respond(done));
    }

    private static Response ok(Record body) {
        return Responses.ok(Responses.PRIVATE, body);
    }
}
