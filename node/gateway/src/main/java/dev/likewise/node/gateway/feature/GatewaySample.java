package dev.likewise.node.gateway.feature;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.budget.Client;
import dev.likewise.node.feature.sample.Liker;
import dev.likewise.node.feature.sample.SampleExtra;
import dev.likewise.node.feature.sample.SampleFeature;
import dev.likewise.node.feature.sample.Sampler;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.gateway.FetchedValues;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import dev.likewise.replication.proto.SampleLikers;
import dev.likewise.replication.proto.SampleQuery;
import dev.likewise.replication.proto.SampleReply;
import io.netty.handler.codec.http.HttpMethod;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Samples of likers on a gateway, which caches nothing about them. It calls the viewer's cell first if it needs the
 * follows, then the other cells, and the first cell last, which has the blocks and chooses among all candidates.
 *
 * <p>Counts are still shown while a cell is unavailable, so a sample then omits what it cannot read or check instead of
 * failing the page. The same applies to a cell that has disabled samples, because lists of likers use them too.
 * Thread-safe.
 */
public final class GatewaySample implements SampleExtra.Source {
    /** The approximate memory of one liker in a reply. */
    private static final int LIKER_BYTES = 120;

    /** The client that is charged for a query, and the read that it belongs to. */
    private record Asker(Client client, FetchedValues values) {}

    private final Cells cells;

    public GatewaySample(Cells cells) {
        this.cells = cells;
    }

    @Override
    public List<Optional<List<Liker>>> samples(RegisterReader reader, SampleQuery query, Client client) {
        long bytesPerRank = (long) query.getPostsCount() * LIKER_BYTES;
        long bytesPerCell =
                bytesPerRank * Sampler.candidatesMax(query) + query.getFollows().length();
        FetchedValues values = FetchedValues.of(reader.reads());
        return values.await(
                query,
                cells.map().cells().size() * bytesPerCell,
                samples -> bytesPerRank * Sampler.SIZE,
                () -> cells.withMap(map -> fetch(map, query, new Asker(client, values)))
                        .thenApply(GatewaySample::decode));
    }

    private CompletableFuture<SampleReply> fetch(CellMap map, SampleQuery query, Asker asker) {
        Cell first = map.cellOf(0);
        List<Cell> others = new ArrayList<>(map.cells());
        others.remove(first);
        if (query.hasFollows() || others.isEmpty()) {
            return choose(first, others, query, List.of(), asker);
        }
        Cell own = map.cellOf(UserRange.positionOf(query.getViewer()));
        boolean isOther = others.remove(own);
        SampleQuery forOwn =
                isOther ? query : query.toBuilder().clearPosts().clearHidden().build();
        return call(own, SampleFeature.CANDIDATES, forOwn, asker)
                .thenCompose(reply -> choose(
                        first,
                        others,
                        query.toBuilder().setFollows(reply.getFollows()).build(),
                        isOther ? List.of(reply.toBuilder().clearFollows().build()) : List.of(),
                        asker));
    }

    private CompletableFuture<SampleReply> choose(
            Cell first, List<Cell> remaining, SampleQuery query, List<SampleReply> received, Asker asker) {
        return CellResponses.all(remaining.stream()
                        .map(cell -> call(cell, SampleFeature.CANDIDATES, query, asker))
                        .toList())
                .thenApply(replies -> query.toBuilder()
                        .addAllOthers(received)
                        .addAllOthers(replies)
                        .build())
                .thenCompose(complete -> call(first, SampleFeature.SAMPLES, complete, asker));
    }

    private CompletableFuture<SampleReply> call(Cell cell, String path, SampleQuery query, Asker asker) {
        ForwardedRead read = ForwardedRead.newBuilder()
                .setMethod(HttpMethod.GET.name())
                .setTarget(path)
                .setClient(ByteString.copyFrom(asker.client().address()))
                .setBody(query.toByteString())
                .build();
        return cells.request(cell, query.getViewer().isEmpty() ? null : query.getViewer(), read)
                .thenApply(GatewaySample::parse)
                .exceptionallyCompose(failure -> {
                    if (!CellResponses.isUnavailable(failure)
                            && !CellResponses.is(failure, ErrorCode.FEATURE_DISABLED)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    asker.values().markPartial();
                    return CompletableFuture.completedFuture(emptyReply(query));
                });
    }

    private static SampleReply emptyReply(SampleQuery query) {
        return SampleReply.newBuilder()
                .addAllPosts(Collections.nCopies(query.getPostsCount(), SampleLikers.getDefaultInstance()))
                .build();
    }

    private static SampleReply parse(ForwardedReadResponse response) {
        try {
            return SampleReply.parseFrom(response.getBody());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Optional<List<Liker>>> decode(SampleReply reply) {
        List<Optional<List<Liker>>> samples = new ArrayList<>(reply.getPostsCount());
        for (SampleLikers post : reply.getPostsList()) {
            List<Liker> likers = new ArrayList<>(post.getLikersCount());
            post.getLikersList().forEach(liker -> likers.add(Liker.of(liker)));
            samples.add(post.getNeedsMore() ? Optional.empty() : Optional.of(likers));
        }
        return samples;
    }
}
