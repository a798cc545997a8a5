package dev.likewise.node;

import static dev.likewise.node.config.FeatureName.COMMENTS;
import static dev.likewise.node.config.FeatureName.RELATIONS;
import static dev.likewise.node.config.FeatureName.SAMPLE;
import static dev.likewise.node.config.FeatureName.TRENDING;
import static dev.likewise.node.config.FeatureName.VIEWERS;

import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.EventLog;
import dev.likewise.node.api.Faults;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.Splits;
import dev.likewise.node.cells.link.GatewayLinks;
import dev.likewise.node.cells.link.TokenHistoryRoute;
import dev.likewise.node.cells.local.CellRoutes;
import dev.likewise.node.cells.local.SplitRoutes;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.feature.changes.ChangesFeature;
import dev.likewise.node.feature.comments.CommentsFeature;
import dev.likewise.node.feature.erasure.Eraser;
import dev.likewise.node.feature.erasure.ErasureFeature;
import dev.likewise.node.feature.erasure.ErasureRecoveryFilter;
import dev.likewise.node.feature.erasure.Erasures;
import dev.likewise.node.feature.likes.LikesFeature;
import dev.likewise.node.feature.likes.WarmRoute;
import dev.likewise.node.feature.live.LiveFeature;
import dev.likewise.node.feature.relations.BlockRoutes;
import dev.likewise.node.feature.relations.RelationsFeature;
import dev.likewise.node.feature.sample.SampleExtra;
import dev.likewise.node.feature.sample.SampleFeature;
import dev.likewise.node.feature.transfer.ImportRoute;
import dev.likewise.node.feature.transfer.UserExportRoute;
import dev.likewise.node.feature.trending.HotPosts;
import dev.likewise.node.feature.trending.HotPostsFeature;
import dev.likewise.node.feature.trending.TrendCounter;
import dev.likewise.node.feature.trending.TrendingFeature;
import dev.likewise.node.feature.viewers.ViewersFeature;
import dev.likewise.node.feature.visitors.VisitorsFeature;
import dev.likewise.node.gateway.CellClient;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.gateway.feature.GatewayChanges;
import dev.likewise.node.gateway.feature.GatewayComments;
import dev.likewise.node.gateway.feature.GatewaySample;
import dev.likewise.node.gateway.feature.GatewayTokenHistory;
import dev.likewise.node.gateway.feature.GatewayTrending;
import dev.likewise.node.gateway.feature.GatewayViewers;
import dev.likewise.node.gateway.feature.GatewayWarming;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.ops.admin.FaultRoutes;
import dev.likewise.node.ops.admin.GatewayAdminFeature;
import dev.likewise.node.ops.admin.MaintenanceRoutes;
import dev.likewise.node.ops.admin.ProcessRoutes;
import dev.likewise.node.ops.admin.Scraper;
import dev.likewise.node.ops.admin.StatusRoutes;
import dev.likewise.node.ops.console.Console;
import dev.likewise.node.ops.console.LocalServers;
import dev.likewise.node.ops.console.StaticFiles;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.runtime.disk.WriteRecovery;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.EngineListener;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.NodeStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The features that a node and a gateway run, in the order in which they start. Those that are added with {@link
 * Services#ifEnabled} depend on the setting {@code features}.
 */
public final class Features {
    private Features() {}

    /** Creates the features of a node whose engine has started. Throws as {@link OfNode#forClients} does. */
    static List<Feature> ofNode(Services services, NodeInstance node, Optional<LocalServers> localServers)
            throws IOException {
        Engine engine = node.engine;
        PeerLinks links = node.replicator.links();
        Eraser eraser = new Eraser(node.config, engine, links::stability, node.cell, node.store, node.supervisor);
        TrendCounter trends = new TrendCounter(engine.clock()::ticks, engine.clock()::wallMicros);
        engine.addListener(new EngineListener() {
            @Override
            public void stepDurable(StepOutcome outcome) {
                trends.stepDurable(outcome, node.cell.range());
            }
        });

        services.authReadiness().keepHistoryIn(node.config.data());
        OfNode of = new OfNode(services, node.view, node.cell);
        List<Feature> features =
                of.forClients(engine.reads(), node.replicator.siblings(), engine.reads(), trends, localServers);
        features.addAll(of.forOperators(
                node.auditor,
                links,
                node.backups,
                eraser,
                node.split,
                node.metrics,
                node.faults,
                node.config.effective()));
        return features;
    }

    /** Returns the filter that keeps erased data out of the writes that a node recovers from an earlier store. */
    static WriteRecovery.Screen recoveryFilter(Reads current, NodeStore earlier) {
        return new ErasureRecoveryFilter(current, earlier);
    }

    /** The features of a node, which access it only through interfaces, so that tests can replace the node. */
    public record OfNode(Services services, NodeView view, OwnCell cell) {
        /**
         * Returns the features that read and write data.
         *
         * @param localServers in development, all servers of this process
         * @throws IOException if a file that is named in the settings cannot be used
         */
        public List<Feature> forClients(
                IdempotencyRecords idempotencyRecords,
                Siblings siblings,
                EventLog events,
                HotPosts hotPosts,
                Optional<LocalServers> localServers)
                throws IOException {
            SharedServices.OnNode local = SharedServices.onNode(
                    services,
                    idempotencyRecords,
                    siblings,
                    () -> view.placement().spread() > 1 || cell.isSplitting());
            SharedServices shared = local.shared();
            CommentsFeature comments = new CommentsFeature(shared, view.self(), cell, idempotencyRecords);
            ViewersFeature viewers = new ViewersFeature(shared, view);
            RelationsFeature relations = new RelationsFeature(shared);
            SampleFeature sample = new SampleFeature(shared, cell);
            List<Feature> features = common(shared);
            features.addAll(List.of(
                    new LikesFeature(
                            shared,
                            List.of(comments, relations.extra(), viewers),
                            new SampleExtra(shared, sample),
                            request -> new WarmRoute.Warmed(request.posts().size(), 1, 0)),
                    services.ifEnabled(RELATIONS, relations),
                    services.ifEnabled(COMMENTS, comments),
                    services.ifEnabled(VIEWERS, viewers),
                    services.ifEnabled(SAMPLE, sample),
                    services.ifEnabled(TRENDING, new TrendingFeature(shared, hotPosts)),
                    new HotPostsFeature(shared, hotPosts),
                    new ChangesFeature(events, view, cell, shared),
                    new ImportRoute(shared, cell, view),
                    new UserExportRoute(events, shared, cell, view),
                    local.siblings(),
                    new TokenHistoryRoute(services),
                    new GatewayLinks(
                            new GatewayLinks.NodeParts(view, cell, idempotencyRecords, local.gateways()), services)));
            localServers.ifPresent(all -> features.add(StaticFiles.forDevelopment(Console.DEVELOPMENT, all)));
            return features;
        }

        /**
         * Returns the features that operate the node.
         *
         * @param faults present only in development and chaos modes
         * @param config the effective settings by name
         */
        public List<Feature> forOperators(
                Audits audits,
                Retirements retirements,
                Backups backups,
                Erasures erasures,
                Splits splits,
                Scraper scraper,
                Optional<Faults> faults,
                Map<String, String> config) {
            return List.of(
                    new ErasureFeature(erasures, cell, view),
                    new CellRoutes(cell, services.pool()),
                    new SplitRoutes(splits),
                    new ProcessRoutes(services, scraper, config),
                    new StatusRoutes(services, view, cell, audits, scraper),
                    new MaintenanceRoutes(view, retirements, backups, audits),
                    new FaultRoutes(faults),
                    StaticFiles.forOperators());
        }
    }

    static List<Feature> ofGateway(
            Services services,
            CellClient client,
            Scraper scraper,
            GatewayConfig config,
            Optional<LocalServers> localServers)
            throws IOException {
        Cells cells = client.cells();
        services.startup().require(client::unusableCell);
        SharedServices shared = client.sharedServices(services);
        GatewayComments comments = new GatewayComments(cells, shared);
        GatewayViewers viewers = new GatewayViewers(cells, services);
        GatewayWarming warming = new GatewayWarming(cells, services);
        RelationsFeature relations = new RelationsFeature(shared);
        List<Feature> features = common(shared);
        features.addAll(List.of(
                new LikesFeature(
                        shared,
                        List.of(comments, relations.extra(), viewers),
                        new SampleExtra(shared, new GatewaySample(cells)),
                        warming::warm),
                warming,
                services.ifEnabled(RELATIONS, relations),
                services.ifEnabled(COMMENTS, comments),
                services.ifEnabled(VIEWERS, viewers),
                services.ifEnabled(TRENDING, new GatewayTrending(cells, shared)),
                new GatewayChanges(cells, services),
                new GatewayTokenHistory(cells, services),
                new ProcessRoutes(services, scraper, config.effective()),
                StaticFiles.forGatewayOperators(),
                new GatewayAdminFeature(() -> client.status(services))));
        localServers.ifPresent(all -> features.add(StaticFiles.forDevelopment(Console.CELLS, all)));
        return features;
    }

    /** Returns the features that run unchanged on nodes and gateways. Most new features belong here. */
    private static List<Feature> common(SharedServices shared) {
        Optional<InetSocketAddress> redis = shared.services().settings().ports().redis();
        LiveFeature live = new LiveFeature(shared);
        return new ArrayList<>(List.of(
                shared,
                live,
                new BlockRoutes(shared),
                new VisitorsFeature(shared),
                new RedisServer(shared, live.counters().pushes(), redis),
                StaticFiles.forClients()));
    }
}
