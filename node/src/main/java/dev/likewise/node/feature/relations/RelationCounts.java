package dev.likewise.node.feature.relations;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
     * @param own the caller's entry; empty for an anonymous caller
     * @param count empty if it is private
     */
    private record State(Optional<SessionOverlay> own, OptionalLong count) {
        JsonBytes appendTo(JsonBytes json, boolean hidden) {
            Responses.count(json, count.orElse(0), hidden || count.isEmpty());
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
            reader.prefetch(counted ? subjects : List.of());
            reader.prefetchRegisters(targets, user, relation);
            List<State> states = subjects.stream()
                    .map(subject -> state(reader, subject, user, session, counted))
                    .toList();
            JsonBytes json = new JsonBytes(TYPICAL_BYTES * targets.size()).raw('{');
            body.accept(
                    json,
                    (out, i) ->
                            states.get(i).appendTo(out, counted && Visibility.isHidden(reader, subjects.get(i), user)));
            Responses.freshness(json, freshness).raw('}');
            return user == null
                    ? Response.of(HttpResponseStatus.OK, Responses.anonymous(freshness), json)
                    : Responses.forUser(json, user, session);
        });
    }

    /** Reads the register before the counter, so that users cannot miss their own write in the count. */
    private static State state(RegisterReader reader, Subject subject, String user, Session session, boolean counted) {
        LwwRegister register = user == null ? LwwRegister.NEVER : reader.register(new RegisterKey(subject, user));
        SessionOverlay own = SessionOverlay.of(register, session.tapOn(subject));
        return new State(
                user == null ? Optional.empty() : Optional.of(own),
                counted ? OptionalLong.of(own.count(reader.counterEntries(subject))) : OptionalLong.empty());
    }

    private static JsonBytes openMember(JsonBytes json, int index, String name) {
        return (index == 0 ? json : json.raw(',')).string(name).plain(":{");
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
                        .appendTo(openMember(json, i, ofPosts.get(i).name()), hidden)
                        .raw('}');
            }
            json.raw('}');
        };
    }
}
