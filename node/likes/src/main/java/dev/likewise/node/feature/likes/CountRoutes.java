package dev.likewise.node.feature.likes;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.budget.Client;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.EntityTag;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.service.CountReading;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The routes that read the counts of posts, and whether the user likes them.
 *
 * <p>Each route reads the user's like before the counter entries. If a tap by the same user arrives in between, it is
 * counted twice in that one response; in the opposite order, users could miss their own tap. The freshness is read
 * before both, as {@link dev.likewise.node.api.NodeView#freshness} requires, and therefore before the first run of a
 * read that may be repeated.
 */
final class CountRoutes {
    private static final byte[] POST = JsonBytes.ascii("{\"post\":");
    private static final byte[] POSTS = JsonBytes.ascii("{\"posts\":{");

    private static final int TYPICAL_BYTES = 256;
    private static final int TYPICAL_BYTES_PER_POST = 80;

    private static final String POSTS_FIELD = "posts";

    private static final String WITH = "with";

    private final SharedServices shared;
    private final Services services;
    private final List<PostExtra> allExtras;
    private final List<String> extraNames;
    private volatile FreshnessJson lastFreshness = new FreshnessJson(null, "");

    /** The JSON members {@code as_of} and {@code behind}, encoded once and shared by many responses. */
    private record FreshnessJson(Freshness freshness, String members) {}

    private record LookupBody(@JsonProperty(required = true) List<String> posts, Optional<List<String>> follows) {}

    private record Liked(
            Map<String, Boolean> liked,
            @JsonInclude(NON_DEFAULT) boolean hideCounts) {}

    CountRoutes(SharedServices shared, List<PostExtra> extras) {
        this.shared = shared;
        this.services = shared.services();
        this.allExtras = extras;
        this.extraNames = extras.stream().map(PostExtra::name).toList();
    }

    private List<PostExtra> requestedExtras(Request request, Optional<List<String>> follows) {
        Set<String> with = request.query().words(WITH, extraNames);
        if (with.isEmpty()) {
            return List.of();
        }
        List<PostExtra> requested = new ArrayList<>();
        for (PostExtra extra : allExtras) {
            if (with.contains(extra.name())) {
                services.requireEnabled(extra.feature());
                requested.add(extra.forRequest(request, follows));
            }
        }
        return requested;
    }

    /** {@code GET /v1/posts/{post}/likes}: the count of one post. */
    void count(Request request, Responder responder) {
        String post = request.pathId("post");
        Session session = SessionToken.of(request, request.caller().user());
        List<PostExtra> with = requestedExtras(request, Optional.empty());
        Freshness freshness = services.view().freshness();
        read(responder, with, reader -> readCount(reader, freshness, request, post, session, with));
    }

    /** Runs a read and responds with its result. Only a read without extras is attempted on the event loop. */
    private void read(Responder responder, List<PostExtra> with, Function<RegisterReader, Response> read) {
        if (with.isEmpty()) {
            shared.reader().run(responder, reader -> responder.respond(read.apply(reader)));
        } else {
            shared.reader().respondCold(responder, read);
        }
    }

    /** What one run of a read has found out about some posts. */
    private static final class Entries {
        /** Empty for an anonymous read, and if they are unavailable. */
        private final List<SessionOverlay> ownLikes;

        /** The components of each post's {@link CountReading}. */
        private final long[] counts;

        private final Boolean[] hidden;
        private final boolean[] mayBeHidden;
        private final List<PostExtra.Appender> extras = new ArrayList<>();
        private final List<String> extraNames = new ArrayList<>();

        /** What all posts lack, because a cell is unreachable. */
        private final List<String> unavailable = new ArrayList<>();

        Entries(
                RegisterReader reader,
                List<String> posts,
                String user,
                Session session,
                List<PostExtra> with,
                Client client) {
            reader.reads().allowOutdatedCounts();
            reader.prefetch(posts, Relation.LIKE, Relation.HIDES_COUNT);
            with.forEach(extra -> extra.prefetch(reader, posts, user));
            ownLikes = user == null
                    ? List.of()
                    : read(reader, "liked", () -> reader.likes(posts, user, session))
                            .orElse(List.of());
            counts = new long[posts.size()];
            Arrays.setAll(
                    counts,
                    i -> CountReading.count(
                            reader, Subject.post(posts.get(i)), ownLikes.isEmpty() ? null : ownLikes.get(i)));
            for (PostExtra extra : with) {
                read(reader, extra.name(), () -> extra.read(reader, posts, user, session, client))
                        .ifPresent(appender -> {
                            extras.add(appender);
                            extraNames.add(extra.name());
                        });
            }
            // The flags are read last, so that any number that is shown was read before its post was hidden.
            Optional<boolean[]> flags = reader.ifAvailable(() -> Visibility.areHidden(reader, posts, user));
            hidden = new Boolean[posts.size()];
            mayBeHidden = new boolean[posts.size()];
            for (int i = 0; i < counts.length; i++) {
                hidden[i] = flags.isPresent()
                        ? Boolean.valueOf(flags.get()[i])
                        : CountReading.of(counts[i], reader, Subject.post(posts.get(i)), user)
                                .hidden();
                mayBeHidden[i] = hidden[i] == null || hidden[i];
            }
            extras.forEach(extra -> extra.prepare(mayBeHidden));
        }

        private <T> Optional<T> read(RegisterReader reader, String name, Supplier<T> read) {
            Optional<T> result = reader.ifAvailable(read);
            if (result.isEmpty()) {
                unavailable.add(name);
            }
            return result;
        }

        void appendCount(JsonBytes json, int index) {
            List<String> lacking = unavailable;
            for (int extra = 0; extra < extras.size(); extra++) {
                if (!extras.get(extra).isAvailable(index)) {
                    lacking = Stream.concat(lacking.stream(), Stream.of(extraNames.get(extra)))
                            .toList();
                }
            }
            CountReading.append(json, counts[index], hidden[index], lacking);
        }

        void appendLiked(JsonBytes json, int index) {
            if (!ownLikes.isEmpty()) {
                Responses.liked(json, ownLikes.get(index));
            }
        }

        void appendExtras(JsonBytes json, int index) {
            for (int extra = 0; extra < extras.size(); extra++) {
                if (extras.get(extra).isAvailable(index)) {
                    extras.get(extra).append(json, index, mayBeHidden[index]);
                }
            }
        }
    }

    private Response readCount(
            RegisterReader reader,
            Freshness before,
            Request request,
            String post,
            Session session,
            List<PostExtra> with) {
        String user = request.caller().user();
        Entries entries = new Entries(reader, List.of(post), user, session, with, request.chargedTo());
        if (user == null && with.isEmpty()) {
            new CountReading(entries.counts[0], entries.hidden[0]).requireAvailable();
        }
        JsonBytes json = new JsonBytes(TYPICAL_BYTES + post.length());
        entries.appendCount(json.raw(POST).string(post).raw(','), 0);
        entries.appendExtras(json, 0);
        Freshness freshness = reader.reads().freshness(before);
        if (user != null || reader.reads().isPartial()) {
            entries.appendLiked(appendFreshness(json, freshness), 0);
            return Responses.counts(reader, json.raw('}'), user, session);
        }
        // The ETag excludes as_of, so that converged regions return the same tag.
        String tag = EntityTag.of(json.hash(freshness.behind().hashCode()));
        appendFreshness(json, freshness).raw('}');
        Response response = EntityTag.matches(request, tag)
                ? Response.empty(HttpResponseStatus.NOT_MODIFIED, Responses.NOT_MODIFIED)
                : Response.of(HttpResponseStatus.OK, Responses.PUBLIC, json);
        return response.with(EntityTag.HEADER, tag);
    }

    /** {@code GET /v1/likes?posts=…}: the counts of a page of posts. */
    void page(Request request, Responder responder) {
        respondPage(request, responder, Optional.empty(), request.query().ids(POSTS_FIELD, RegisterReader.POSTS_MAX));
    }

    /** {@code POST /v1/likes:lookup}: like {@link #page}, for ids that do not fit into a query string. */
    void lookup(Request request, Responder responder) {
        LookupBody body = JsonBody.read(request.body(), LookupBody.class);
        List<String> posts = JsonBody.checkedIds(POSTS_FIELD, body.posts(), RegisterReader.POSTS_MAX);
        if (posts.isEmpty()) {
            throw ServiceException.field(
                    POSTS_FIELD, "posts: empty (expected: 1 to " + RegisterReader.POSTS_MAX + " ids)");
        }
        respondPage(
                request, responder, body.follows(), posts.stream().distinct().toList());
    }

    private void respondPage(Request request, Responder responder, Optional<List<String>> follows, List<String> posts) {
        String user = request.caller().user();
        Session session = SessionToken.of(request, user);
        List<PostExtra> with = requestedExtras(request, follows);
        for (PostExtra extra : with) {
            if (posts.size() > extra.postsMax()) {
                throw ServiceException.field(
                        POSTS_FIELD,
                        "posts: " + posts.size() + " ids (expected: at most " + extra.postsMax() + " with "
                                + extra.name() + ")");
            }
        }
        Freshness freshness = services.view().freshness();
        read(responder, with, reader -> readPage(reader, freshness, posts, user, session, with, request.chargedTo()));
    }

    private Response readPage(
            RegisterReader reader,
            Freshness freshness,
            List<String> posts,
            String user,
            Session session,
            List<PostExtra> with,
            Client client) {
        Entries entries = new Entries(reader, posts, user, session, with, client);
        JsonBytes json = new JsonBytes(TYPICAL_BYTES_PER_POST * posts.size()).raw(POSTS);
        for (int i = 0; i < posts.size(); i++) {
            entries.appendCount(appendMemberName(json, posts, i).raw('{'), i);
            entries.appendLiked(json, i);
            entries.appendExtras(json, i);
            json.raw('}');
        }
        appendFreshness(json.raw('}'), reader.reads().freshness(freshness)).raw('}');
        return Responses.counts(reader, json, user, session);
    }

    /** Loads everything that a feed shows of these posts, and their authors, into memory. Blocks. */
    void warm(List<String> posts) {
        RegisterReader reader = shared.reader();
        Freshness freshness = services.view().freshness();
        for (PostExtra extra : allExtras) {
            try {
                services.requireEnabled(extra.feature());
                reader.runBlocking(
                        from -> readPage(from, freshness, posts, null, Session.EMPTY, List.of(extra), Client.TRUSTED));
            } catch (ServiceException e) {
                // A cell may have disabled more than its gateway. The counts are loaded with the reactions.
                if (e.code() != ErrorCode.FEATURE_DISABLED) {
                    throw e;
                }
            }
        }
        posts.forEach(reader::author);
    }

    /** {@code GET /v1/me/liked?posts=…}: which of the given posts the user likes, and whether they hide counts. */
    void liked(Request request, Responder responder) {
        List<String> posts = request.query().ids(POSTS_FIELD, RegisterReader.POSTS_MAX);
        String user = services.credentials().requireUser(request);
        Session session = SessionToken.of(request, user);
        shared.reader().respondCold(responder, reader -> {
            List<SessionOverlay> ownLikes = reader.likes(posts, user, session);
            Map<String, Boolean> liked = new LinkedHashMap<>();
            for (int i = 0; i < posts.size(); i++) {
                liked.put(posts.get(i), ownLikes.get(i).liked());
            }
            return Responses.forUser(new Liked(liked, Visibility.hidesAllCounts(reader, user)), user, session);
        });
    }

    private static JsonBytes appendMemberName(JsonBytes json, List<String> names, int index) {
        return (index == 0 ? json : json.raw(',')).string(names.get(index)).raw(':');
    }

    @SuppressWarnings("ReferenceEquality") // equals would cost as much as encoding
    private JsonBytes appendFreshness(JsonBytes json, Freshness freshness) {
        FreshnessJson encoded = lastFreshness;
        if (encoded.freshness() != freshness) {
            encoded = new FreshnessJson(
                    freshness,
                    Responses.freshness(new JsonBytes(TYPICAL_BYTES), freshness).toString());
            lastFreshness = encoded;
        }
        return json.plain(encoded.members());
    }
}
