package dev.likewise.node.feature.relations;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.service.CountReading;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;

/** Reads how many users a target has and whether the caller is one of them, on its own or in a feed page. */
final class RelationCounts implements PostExtra {
    private static final int TYPICAL_BYTES = 128;

    private final SharedServices shared;
    private final Visibility visibility;
    private final List<Relation> ofPosts;

    /**
     * What a caller sees of one target.
     *
     * @param own the caller's entry; empty for an anonymous caller, and if it is unavailable
     * @param count {@link CountReading#UNKNOWN} if it is private or unavailable
     * @param counted whether the caller may see counts in this relation
     */
    private record State(Subject subject, String user, Optional<SessionOverlay> own, long count, boolean counted) {
        /** @param mayBeHidden false if the count is already known to be visible */
        CountReading reading(RegisterReader reader, boolean mayBeHidden) {
            return counted && mayBeHidden
                    ? CountReading.of(count, reader, subject, user)
                    : new CountReading(count, !counted);
        }

        JsonBytes appendTo(JsonBytes json, RegisterReader reader, boolean mayBeHidden) {
            CountReading reading = reading(reader, mayBeHidden);
            List<String> unavailable = user != null && own.isEmpty() ? List.of("active") : List.of();
            CountReading.append(json, reading.count(), reading.hidden(), unavailable);
            own.ifPresent(entry -> Responses.active(json, entry));
            return json;
        }
    }

    RelationCounts(SharedServices shared) {
        this.shared = shared;
        this.visibility = shared.visibility();
        this.ofPosts = shared.relations().about(IdType.POST);
    }

    /** {@code GET /v1/relations/{relation}/{target}}. */
    void ofTarget(Relation relation, Request request, Responder responder) {
        String target = request.pathId(RelationsFeature.TARGET);
        respond(
                relation,
                List.of(target),
                request,
                responder,
                (json, states) -> states.accept(
                        Responses.subject(json, new Subject(relation, target)).raw(','), 0));
    }

    /** {@code GET /v1/relations/{relation}?targets=…}. */
    void ofTargets(Relation relation, Request request, Responder responder) {
        List<String> targets = request.query().ids("targets", RegisterReader.POSTS_MAX);
        respond(relation, targets, request, responder, (json, states) -> {
            json.plain("\"targets\":{");
            for (int i = 0; i < targets.size(); i++) {
                states.accept(openMember(json, i, targets.get(i)), i);
                json.raw('}');
            }
            json.raw('}');
        });
    }

    /** @param body appends the members of the response, given a function that appends the state at an index */
    private void respond(
            Relation relation,
            List<String> targets,
            Request request,
            Responder responder,
            BiConsumer<JsonBytes, ObjIntConsumer<JsonBytes>> body) {
        String user = request.caller().user();
        Session session = SessionToken.of(request, user);
        boolean counted = visibility.allows(request.caller(), relation, Visibility.View.USER_COUNT);
        List<Subject> subjects =
                targets.stream().map(target -> new Subject(relation, target)).toList();
        Freshness freshness = shared.services().view().freshness();
        shared.reader().respondCold(responder, reader -> {
            reader.reads().allowOutdatedCounts();
            reader.prefetch(counted ? subjects : List.of());
            reader.prefetchRegisters(targets, user, relation);
            List<State> states = subjects.stream()
                    .map(subject -> state(reader, subject, user, session, counted))
                    .toList();
            if (user == null && request.hasPath(RelationsFeature.TARGET)) {
                states.get(0).reading(reader, true).requireAvailable();
            }
            JsonBytes json = new JsonBytes(TYPICAL_BYTES * targets.size()).raw('{');
            body.accept(json, (out, i) -> states.get(i).appendTo(out, reader, true));
            Responses.freshness(json, reader.reads().freshness(freshness)).raw('}');
            return Responses.counts(reader, json, user, session);
        });
    }

    /** Reads the register before the counter, so that users cannot miss their own write in the count. */
    private static State state(RegisterReader reader, Subject subject, String user, Session session, boolean counted) {
        Optional<SessionOverlay> own = user == null
                ? Optional.empty()
                : reader.ifAvailable(() ->
                        SessionOverlay.of(reader.register(new RegisterKey(subject, user)), session.tapOn(subject)));
        long count = counted ? CountReading.count(reader, subject, own.orElse(null)) : CountReading.UNKNOWN;
        return new State(subject, user, own, count, counted);
    }

    private static JsonBytes openMember(JsonBytes json, int index, String name) {
        return (index == 0 ? json : json.raw(',')).string(name).plain(":{");
    }

    @Override
    public FeatureName feature() {
        return FeatureName.RELATIONS;
    }

    @Override
    public String name() {
        return "relations";
    }

    @Override
    public void prefetch(RegisterReader reader, List<String> posts, String user) {
        for (Relation relation : ofPosts) {
            if (visibility.hasPublicCount(relation)) {
                reader.prefetch(posts, relation);
            }
            reader.prefetchRegisters(posts, user, relation);
        }
    }

    /** A feed page is meant for end users, so it never has a private count, whatever the caller's scopes. */
    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        List<List<State>> states = posts.stream()
                .map(post -> ofPosts.stream()
                        .map(relation -> state(
                                reader,
                                new Subject(relation, post),
                                user,
                                session,
                                visibility.hasPublicCount(relation)))
                        .toList())
                .toList();
        return (json, index, hidden) -> {
            json.plain(",\"relations\":{");
            for (int i = 0; i < ofPosts.size(); i++) {
                states.get(index)
                        .get(i)
                        .appendTo(openMember(json, i, ofPosts.get(i).name()), reader, hidden)
                        .raw('}');
            }
            json.raw('}');
        };
    }
}
