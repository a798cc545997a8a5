package dev.likewise.node.feature.sample;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HeaderBlock;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.replication.proto.SampleLikers;
import dev.likewise.replication.proto.SampleQuery;
import dev.likewise.replication.proto.SampleReply;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Samples of likers on a node, for its own clients and for gateways. Thread-safe. */
public final class SampleFeature implements Feature, SampleExtra.Source {
    /** The internal route that returns one cell's candidates. */
    public static final String CANDIDATES = InternalRoutes.path("sample-candidates");

    /** The internal route that returns the samples, if one cell has all users. */
    public static final String SAMPLES = InternalRoutes.path("samples");

    private static final HeaderBlock PROTOBUF = HeaderBlock.of("Content-Type", "application/x-protobuf");

    private final SharedServices shared;
    private final OwnCell cell;
    private final LikerCache cache;

    public SampleFeature(SharedServices shared, OwnCell cell) {
        this.shared = shared;
        this.cell = cell;
        Services services = shared.services();
        cache = new LikerCache(
                shared.reader(),
                shared.relations().follows(),
                services.settings().memory().samples(),
                services.supervisor().worker("sample-scans"));
    }

    @Override
    public void start(HttpServer publicPort) {
        cache.start();
    }

    @Override
    public List<Optional<List<Liker>>> samples(RegisterReader reader, SampleQuery query, Client client) {
        Sampler sampler = new Sampler(cache, reader, cell.range(), query, follows(query));
        List<Optional<List<Liker>>> samples = IntStream.range(0, query.getPostsCount())
                .mapToObj(sampler::choose)
                .toList();
        // One of several cells cannot check blocks, so a request that bypasses the gateways only warms their cache.
        return cell.range().isAll() ? samples : SampleExtra.nobody(query);
    }

    private String follows(SampleQuery query) {
        return query.hasFollows() ? query.getFollows() : cache.followsOf(query.getViewer());
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(route(CANDIDATES, this::candidatesReply), route(SAMPLES, this::samplesReply));
    }

    private SampleReply candidatesReply(SampleQuery query) {
        String follows = follows(query);
        UserRange range = cell.range();
        Sampler sampler = new Sampler(cache, shared.reader(), range, query, follows);
        SampleReply.Builder reply = SampleReply.newBuilder().setFollows(query.hasFollows() ? "" : follows);
        for (int i = 0; i < query.getPostsCount(); i++) {
            SampleLikers.Builder post = toMessage(sampler.candidates(i));
            reply.addPosts(
                    range.contains(UserRange.positionOf(query.getPosts(i))) ? post.setAuthor(sampler.author(i)) : post);
        }
        return reply.build();
    }

    private SampleReply samplesReply(SampleQuery query) {
        SampleReply.Builder reply = SampleReply.newBuilder();
        for (Optional<List<Liker>> sample : samples(shared.reader(), query, Client.TRUSTED)) {
            reply.addPosts(toMessage(sample.orElse(List.of())).setNeedsMore(sample.isEmpty()));
        }
        return reply.build();
    }

    private static SampleLikers.Builder toMessage(List<Liker> likers) {
        SampleLikers.Builder message = SampleLikers.newBuilder();
        likers.forEach(liker -> message.addLikers(liker.toMessage()));
        return message;
    }

    private RouteSpec route(String path, Function<SampleQuery, SampleReply> reply) {
        return RouteSpec.get(
                path,
                (request, responder) -> shared.services()
                        .respondFromDisk(
                                responder,
                                () -> Response.of(
                                        HttpResponseStatus.OK,
                                        PROTOBUF,
                                        reply.apply(parse(request)).toByteArray())));
    }

    private static SampleQuery parse(Request request) {
        try {
            return SampleQuery.parseFrom(request.body());
        } catch (InvalidProtocolBufferException e) {
            throw new ServiceException(ErrorCode.BAD_REQUEST, "invalid call from the gateway: " + e.getMessage());
        }
    }

    @Override
    public Optional<CountWatch> countWatch() {
        return Optional.of(cache);
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        cache.writeMetrics(out);
    }

    @Override
    public void close() {
        cache.close();
    }
}
