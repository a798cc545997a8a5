package dev.likewise.node.feature.comments;

import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.RegisterWriter;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.proto.Assumptions;
import dev.likewise.replication.proto.Attempt;
import dev.likewise.replication.proto.CommentCharge;
import java.util.Optional;

/**
 * The reader, the writer and the responder of one request to a comment route. If a gateway has sent the request, this
 * class keeps anything that {@linkplain AssumedReads depends on assumptions} from taking effect. A response lists the
 * assumptions for the gateway to verify. Instead of failing or writing, the node asks the gateway to repeat the request
 * with the actual values.
 *
 * <p>An instance is used by one thread at a time.
 */
final class Exchange implements Responder, Requester.Delegating {
    private final SharedServices shared;
    private final Request request;
    private final Responder responder;
    private final OwnCell cell;
    private final UserRange range;
    private final AssumedReads reads;
    private final RegisterReader reader;

    /** The write that the gateway is being asked to admit; otherwise {@code null}. */
    private CommentCharge charge;

    private boolean isResolved;

    /** @throws ServiceException 421 if the cell has only some of the users, unless a gateway has sent the request */
    Exchange(SharedServices shared, OwnCell cell, Request request, Responder responder) {
        this.shared = shared;
        this.request = request;
        this.responder = responder;
        this.cell = cell;
        this.range = cell.range();
        if (!range.isAll() && request.attempt().isEmpty()) {
            throw cell.misdirected("cell " + cell.name()
                    + " has only some of the comments, blocks and bans (expected: a request to a gateway)");
        }
        reads = new AssumedReads(
                shared.reader().reads(), range, request.attempt().orElse(Attempt.getDefaultInstance()));
        reader = range.isAll() ? shared.reader() : shared.reader().over(reads);
    }

    RegisterReader reader() {
        return reader;
    }

    /** Returns the discussion under the post that the request names. */
    Discussion discussion(String viewer) {
        return discussion(CommentRoute.postOf(request), viewer);
    }

    Discussion discussion(String post, String viewer) {
        Discussion discussion = new Discussion(reader, post, viewer, SessionToken.of(request, viewer));
        discussion.setBanCheck(() -> shared.bans().read(reader, viewer).isPresent());
        return discussion;
    }

    /**
     * Ends the reads that decide on a write. Call it before anything that has an effect.
     *
     * @throws ServiceException if a read was assumed, in which case the gateway repeats the request
     */
    void resolve() {
        if (reads.hasAssumed()) {
            throw repeat();
        }
        reads.stopAssuming();
        isResolved = true;
    }

    /** Returns the writer, after calling {@link #resolve}. */
    RegisterWriter writer() {
        resolve();
        return shared.writer();
    }

    /**
     * Resolves the request and charges it, which a gateway does itself so that the limits cover all cells.
     *
     * @return whether the text is a duplicate
     * @throws ServiceException if a limit is exceeded, or the gateway must first be asked
     */
    boolean charge(CommentLimits limits, CommentCharge write) {
        Optional<Attempt> attempt = request.attempt();
        if (attempt.isPresent() && !attempt.get().hasAdmitted()) {
            charge = write;
            throw repeat();
        }
        resolve();
        return attempt.map(Attempt::getDuplicate).orElseGet(() -> limits.charge(request, write));
    }

    /** Returns the comment that the gateway has admitted, whose id must not change with the time of an attempt. */
    Optional<String> admittedId() {
        return request.attempt()
                .filter(Attempt::hasAdmitted)
                .map(attempt -> attempt.getAdmitted().getComment());
    }

    private ServiceException repeat() {
        return cell.misdirected("the request needs the gateway");
    }

    @Override
    public Requester delegate() {
        return responder;
    }

    @Override
    public void respond(Response response) {
        responder.respond(reads.hasAssumed() ? response.assuming(reads.assumed().build()) : response);
    }

    @Override
    public void reject(ServiceException problem) {
        if (!isResolved && !range.equals(cell.range())) {
            responder.reject(cell.misdirected("the cell has just been split (expected: a request to a gateway)"));
        } else if (reads.hasAssumed() || charge != null) {
            Assumptions.Builder wanted = reads.assumed();
            if (charge != null && !wanted.getIncomplete()) {
                wanted.setCharge(charge);
            }
            responder.respond(
                    Responses.noContent().assuming(wanted.setIncomplete(true).build()));
        } else if (problem instanceof AssumedReads.Unreachable) {
            // As a rejection, it would make the gateway try the other nodes, and then blame this cell.
            responder.respond(Problems.response(
                    request.isSafe() ? problem : WriteErrors.notWritable(problem.getMessage()), context()));
        } else {
            responder.reject(problem);
        }
    }
}
