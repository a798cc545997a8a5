package dev.likewise.node.http.comments;

import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.KeyedLock;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.PostPolicy;
import dev.likewise.node.http.likes.RegisterWriter.Write;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.replication.store.ShardReader.PresentMember;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;

/** What the author of posts decides: a post's settings and pins, blocked and restricted users, and hidden words. */
final class AuthorRoutes {
    private static final int USERS_A_PAGE = 50;

    private final Services services;
    private final LikeReader reader;
    private final Cursor cursors;

    /** Without the lock, many requests at once could each find room for one more pin. */
    private final KeyedLock<String> pinning = new KeyedLock<>();

    AuthorRoutes(Services services) {
        this.services = services;
        this.reader = services.reader();
        this.cursors = new Cursor(services.view().cluster());
    }

    /** {@code GET /v1/posts/{post}/comment-settings}. */
    void policy(Request request, Responder responder) {
        String post = request.pathId("post");
        services.respondFromDisk(responder, () -> ok(PostPolicy.of(reader, post).toJson()));
    }

    /** {@code PUT /v1/posts/{post}/comment-settings}. */
    void changePolicy(Request request, Responder responder) {
        Discussion discussion =
                CommentsApi.discussion(services, request, request.caller().user());
        PostPolicy policy = PostPolicy.inRequest(request.body());
        services.pool().run(responder, () -> {
            requireAuthor(request, discussion);
            write(
                    request,
                    responder,
                    Write.put(PostPolicy.key(discussion.post()), policy.toBody()),
                    ok(policy.toJson()));
        });
    }

    private void requireAuthor(Request request, Discussion discussion) {
        if (!discussion.isViewersPost()) {
            services.credentials().requireScope(request, PostPolicy.WRITE_SCOPE);
        }
    }

    /** {@code PUT} and {@code DELETE /v1/posts/{post}/comments/{id}/pin}. */
    void pin(Request request, Responder responder) {
        Discussion discussion =
                CommentsApi.discussion(services, request, request.caller().user());
        String id = CommentsApi.id(request);
        boolean pin = request.method().equals(HttpMethod.PUT);
        // The right is checked before the lock, so that strangers cannot make the author wait.
        services.pool().run(responder, () -> {
            requireAuthor(request, discussion);
            pinning.acquire(
                    discussion.post(),
                    responder,
                    releasing -> services.pool().run(releasing, () -> {
                        if (pin) {
                            requirePinnable(discussion, id);
                        }
                        write(
                                request,
                                releasing,
                                Write.set(RegisterKey.pin(discussion.post(), id), pin),
                                Answers.noContent());
                    }));
        });
    }

    private static void requirePinnable(Discussion discussion, String id) {
        Discussion.Row row = discussion.require(id, discussion::seesLiving);
        if (row.isReply() || row.status() != Status.VISIBLE) {
            throw new ProblemException(ProblemType.CONFLICT, "only a visible top comment can be pinned");
        }
        if (!discussion.pins().contains(id) && discussion.pins().size() >= Discussion.PINS_MAX) {
            throw new ProblemException(
                    ProblemType.CONFLICT,
                    "the post has " + Discussion.PINS_MAX + " pinned comments; take one pin away first: "
                            + String.join(", ", discussion.pins()));
        }
    }

    /** {@code PUT} and {@code DELETE} of {@code /v1/me/blocked/{user}} or {@code /v1/me/restricted/{user}}. */
    Route changeList(int relation) {
        return (request, responder) -> {
            String author = services.credentials().requireAccount(request);
            String user = request.pathId("other");
            if (user.equals(author)) {
                throw ProblemException.field("other", "other: the user who asks (expected: another user)");
            }
            RegisterKey key = new RegisterKey(new Subject(relation, author), user);
            write(request, responder, Write.set(key, request.method().equals(HttpMethod.PUT)), Answers.noContent());
        };
    }

    /** {@code GET /v1/me/blocked} or {@code /v1/me/restricted}, ordered by user id. */
    Route list(int relation) {
        return (request, responder) -> {
            Subject subject = new Subject(relation, services.credentials().requireAccount(request));
            int limit = Cursor.limit(request, USERS_A_PAGE);
            String list = relation + " of " + subject.id();
            String after = cursors.of(request, list, Cursor::id).orElse("");
            services.respondFromDisk(responder, () -> {
                List<String> users = reader.members(subject, after, limit + 1).stream()
                        .map(PresentMember::member)
                        .toList();
                JsonBytes json = Answers.strings(
                        new JsonBytes(256).plain("{\"users\":"), users.subList(0, Math.min(limit, users.size())));
                Optional<byte[]> next =
                        users.size() > limit ? Optional.of(Ids.utf8(users.get(limit - 1))) : Optional.empty();
                return ok(cursors.next(json, list, next).raw('}'));
            });
        };
    }

    /** {@code GET /v1/me/hidden-words}. */
    void words(Request request, Responder responder) {
        RegisterKey key = AuthorRules.wordsKey(services.credentials().requireAccount(request));
        services.respondFromDisk(
                responder, () -> wordsAnswer(HiddenWords.in(reader.register(key).body())));
    }

    /** {@code PUT /v1/me/hidden-words}. */
    void changeWords(Request request, Responder responder) {
        RegisterKey key = AuthorRules.wordsKey(services.credentials().requireAccount(request));
        // Checking the words needs ICU's data, which must not be loaded or searched on an event loop.
        services.pool().run(responder, () -> {
            List<String> words = HiddenWords.inRequest(request.body());
            write(
                    request,
                    responder,
                    words.isEmpty() ? Write.set(key, false) : Write.put(key, HiddenWords.toBody(words)),
                    wordsAnswer(words));
        });
    }

    private static Response wordsAnswer(List<String> words) {
        return ok(
                Answers.strings(new JsonBytes(256).plain("{\"words\":"), words).raw('}'));
    }

    private void write(Request request, Responder responder, Write write, Response done) {
        services.writer().write(request, responder, List.of(write), result -> responder.respond(done));
    }

    private static Response ok(JsonBytes json) {
        return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, json);
    }
}
