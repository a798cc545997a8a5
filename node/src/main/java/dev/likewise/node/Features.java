package dev.likewise.node;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.cells.gateway.CellClient;
import dev.likewise.node.cells.gateway.Cells;
import dev.likewise.node.cells.gateway.ResumableReads;
import dev.likewise.node.cells.link.GatewayLinks;
import dev.likewise.node.cells.local.CellRoutes;
import dev.likewise.node.cells.local.SplitRoutes;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.feature.changes.ChangesFeature;
import dev.likewise.node.feature.changes.GatewayChanges;
import dev.likewise.node.feature.comments.CommentsFeature;
import dev.likewise.node.feature.comments.GatewayComments;
import dev.likewise.node.feature.erasure.ErasureFeature;
import dev.likewise.node.feature.likes.GatewayWarming;
import dev.likewise.node.feature.likes.LikeServices;
import dev.likewise.node.feature.likes.LikesFeature;
import dev.likewise.node.feature.likes.WarmRoute;
import dev.likewise.node.feature.live.LiveFeature;
import dev.likewise.node.feature.relations.RelationsFeature;
import dev.likewise.node.feature.sample.GatewaySample;
import dev.likewise.node.feature.sample.SampleExtra;
import dev.likewise.node.feature.sample.SampleFeature;
import dev.likewise.node.feature.transfer.ImportRoute;
import dev.likewise.node.feature.trending.GatewayTrending;
import dev.likewise.node.feature.trending.TrendingFeature;
import dev.likewise.node.feature.viewers.GatewayViewers;
import dev.likewise.node.feature.viewers.ViewersFeature;
import dev.likewise.node.feature.visitors.VisitorsFeature;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Observability.Scraper;
import dev.likewise.node.host.Services;
import dev.likewise.node.ops.admin.AdminFeature;
import dev.likewise.node.ops.admin.GatewayAdminFeature;
import dev.likewise.node.ops.admin.ProcessRoutes;
import dev.likewise.node.ops.console.Console;
import dev.likewise.node.ops.console.LocalServers;
import dev.likewise.node.ops.console.StaticFiles;
import dev.likewise.node.redis.RedisServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The features that a node and a gateway run, in the order in which they start. */
final class Features {
    private Features() {}

    static List<Feature> ofNode(Services services, NodeBackend node, Optional<LocalServers> localServers)
            throws IOException {
        NodeView view = node.view();
        OwnCell cell = node.cell();
        LikeServices.OnNode local = LikeServices.onNode(
                services,
                node.idempotencyRecords(),
                node.siblings(),
                () -> view.placement().spread() > 1 || cell.isSplitting());
        LikeServices likes = local.likes();
        CommentsFeature comments = new CommentsFeature(likes, view.self(), node.idempotencyRecords());
        ViewersFeature viewers = new ViewersFeature(likes, view);
        RelationsFeature relations = new RelationsFeature(likes);
        SampleFeature sample = new SampleFeature(likes, cell);
        List<Feature> features = shared(likes);
        features.addAll(List.of(
                new LikesFeature(
                        likes,
                        List.of(comments, relations.extra(), viewers),
                        new SampleExtra(likes, sample),
                        request -> new WarmRoute.Warmed(request.posts().size(), 1, 0)),
                relations,
                comments,
                viewers,
                sample,
                new TrendingFeature(likes, node.hotPosts()),
                new ChangesFeature(node.events(), view, cell, likes),
                new ImportRoute(
                        node.writes(), cell, node.reads(), view, likes.relations(), services.clock(), services.pool()),
                new ErasureFeature(node.erasures(), cell),
                local.siblings(),
                new GatewayLinks(
                        new GatewayLinks.NodeParts(view, cell, node.idempotencyRecords(), local.gateways()), services),
                new CellRoutes(cell, services.pool()),
                new SplitRoutes(node.splits()),
                new ProcessRoutes(services, node.observability().scraper(), node.config()),
                new AdminFeature(
                        services,
                        view,
                        cell,
                        node.audits(),
                        node.retirements(),
                        node.backups(),
                        node.observability().scraper(),
                        node.faults()),
                StaticFiles.forOperators()));
        localServers.ifPresent(all -> features.add(StaticFiles.forDevelopment(Console.DEVELOPMENT, all)));
        return features;
    }

    static List<Feature> ofGateway(
            Services services,
            CellClient client,
            GatewayConfig config,
            Scraper scraper,
            Optional<LocalServers> localServers)
            throws IOException {
        Cells cells = client.cells();
        LikeServices likes =
                LikeServices.onGateway(services, client.reads(), new ResumableReads(client, services), client.writes());
        GatewayComments comments = new GatewayComments(cells, likes);
        GatewayViewers viewers = new GatewayViewers(cells, services);
        GatewayWarming warming = new GatewayWarming(cells, services);
        RelationsFeature relations = new RelationsFeature(likes);
        List<Feature> features = shared(likes);
        features.addAll(List.of(
                new LikesFeature(
                        likes,
                        List.of(comments, relations.extra(), viewers),
                        new SampleExtra(likes, new GatewaySample(cells)),
                        warming::warm),
                relations,
                warming,
                comments,
                viewers,
                new GatewayTrending(cells, likes),
                new GatewayChanges(cells, services),
                new ProcessRoutes(services, scraper, config.effective()),
                new GatewayAdminFeature(() -> client.status(services.limitWarnings()))));
        localServers.ifPresent(all -> features.add(StaticFiles.forDevelopment(Console.CELLS, all)));
        return features;
    }

    /** Returns the features that nodes and gateways have in common. */
    private static List<Feature> shared(LikeServices likes) {
        Optional<InetSocketAddress> redis = likes.services().settings().ports().redis();
        LiveFeature live = new LiveFeature(likes);
        return new ArrayList<>(List.of(
                live,
                new VisitorsFeature(likes),
                new RedisServer(likes, live.counters(), redis),
                StaticFiles.forClients()));
    }
}
