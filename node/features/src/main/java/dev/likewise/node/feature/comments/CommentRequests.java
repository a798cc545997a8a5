package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The parts of requests and responses that all comment routes share. */
final class CommentRequests {

    private CommentRequests() {}

    /** Returns the comment id in a request's path. */
    static String id(Request request) {
        return CommentIds.check("id", request.pathText("id"));
    }

    /**
     * Returns the comment after a write that was expected to change it.
     *
     * @throws ServiceException 404 if it was deleted in the meantime, or 503 if a write from another node superseded
     *     this one
     */
    static CommentRow requireChanged(CommentRow before, WriteResult result) {
        CommentRow row = CommentRow.of(before.key(), result.register())
                .filter(found -> found.status() != CommentStatus.DELETED)
                .orElseThrow(Discussion::notFound);
        if (result.kind() == WriteResult.Kind.SUPERSEDED) {
            throw WriteErrors.outcomeUnknown("the comment was changed concurrently on another node");
        }
        return row;
    }

    /** Returns the viewer's session, updated to record that the comment exists or is deleted. */
    static Session sessionAfter(Discussion discussion, CommentRow row, WriteResult result) {
        long hash = SubjectHash.of(Discussion.sessionKey(row.id()));
        return discussion
                .session()
                .after(new Session.Tap(hash, result.register().stamp().time(), row.status() != CommentStatus.DELETED));
    }

    /** Returns a response with one comment. Blocks on disk I/O. */
    static Response response(HttpResponseStatus status, Discussion discussion, CommentRow row, Session session) {
        return forViewer(status, CommentResponse.of(discussion, row), discussion, session);
    }

    /** Returns a private response, with the session token unless the viewer is anonymous. */
    static Response forViewer(HttpResponseStatus status, Record body, Discussion discussion, Session session) {
        Response response = Response.of(status, Responses.PRIVATE, Json.bytes(body));
        return discussion.viewer() == null
                ? response
                : response.with(Responses.SESSION, SessionToken.encode(discussion.viewer(), session));
    }
}
