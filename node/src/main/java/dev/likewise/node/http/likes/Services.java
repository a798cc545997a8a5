package dev.likewise.node.http.likes;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.HttpSettings;
import dev.likewise.node.http.auth.AuthSettings.LikersVisibility;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.work.Supervisor;
import java.io.IOException;
import java.time.Clock;
import java.util.function.Supplier;

/**
 * What the routes of the public port share.
 *
 * @param admission decides whether an end user may write
 * @param writer writes the registers that are no likes
 * @param pool runs reads that may block
 * @param clock the time of day, as in the {@code Date} header
 */
public record Services(
        TapService taps,
        Siblings siblings,
        LikeReader reader,
        NodeView view,
        Credentials credentials,
        LikersVisibility likersVisibility,
        ReadPool pool,
        Budgets budgets,
        HttpCounters counters,
        Clock clock,
        Admission admission,
        RegisterWriter writer,
        Reactions reactions,
        Filter filter,
        Supervisor supervisor) {
    /**
     * The services of a node or a gateway. The caller must close their filter.
     *
     * @throws IOException if the filter's token cannot be read
     */
    public static Services of(
            HttpSettings settings,
            HttpBackend.Core backend,
            Credentials credentials,
            RateLimits rates,
            ReadPool pool,
            Budgets budgets)
            throws IOException {
        CommentSettings comments = settings.comments();
        HttpCounters counters = backend.observed().counters();
        Supervisor supervisor = backend.observed().supervisor();
        LikeReader reader = new LikeReader(backend.reads(), pool, counters.samples(), supervisor.unreadableRows());
        Reactions reactions = new Reactions(comments.reactionNames());
        Filter filter = new Filter(comments, budgets.of(Resource.FILTER_CALLS), counters.filter(), supervisor);
        Admission admission = new Admission(settings, rates, reader, pool, filter, reactions, counters);
        TapService taps = new TapService(backend, reader, pool, reactions, admission);
        return new Services(
                taps,
                backend.siblings(),
                reader,
                backend.view(),
                credentials,
                settings.auth().likersVisibility(),
                pool,
                budgets,
                counters,
                backend.clock(),
                admission,
                new RegisterWriter(taps, admission),
                reactions,
                filter,
                supervisor);
    }

    /** Makes a response on a read thread, and sends it. */
    public void respondFromDisk(Responder responder, Supplier<Response> response) {
        pool.run(responder, () -> responder.respond(response.get()));
    }
}
