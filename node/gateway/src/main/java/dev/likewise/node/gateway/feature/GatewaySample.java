package dev.likewise.node.gateway.feature;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.budget.Client;
import dev.likewise.node.feature.sample.Liker;
import dev.likewise.node.feature.sample.SampleExtra;
import dev.likewise.node.feature.sample.SampleFeature;
import dev.likewise.node.feature.sample.Sampler;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.gateway.FetchedValues;
import dev.likewise.node.gateway.RemoteRegisters;
import dev.likewise.node.service.Blocks;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Samples of likers on a gateway, which caches nothing about them. It calls the viewer's cell first if it needs the
 * follows, then the other cells for their candidates, and finally those that have the blocks of the authors and the viewer.
 * A single cell does all this in one call.
 *
 * <p>Counts are still shown while a cell is unavailable, so a sample then omits what it cannot read or check instead of
 * failing the page. The same applies to a cell that has disabled samples, because lists of likers use them too.
 * Thread-safe.
 */
public final class GatewaySample implements SampleExtra.Source {
    /** The approximate memory of one liker in a reply. */
    private static final int LIKER_BYTES = 120;

    /** The client that is charged for a query, and the read that it belongs to. */
    private record QueryContext(Client client, FetchedValues values) {}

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
                () -> cells.withMap(map -> fetch(map, query, new QueryContext(client, values))));
    }

    private CompletableFuture<List<Optional<List<Liker>>>> fetch(CellMap map, SampleQuery query, QueryContext context) {
        if (map.cells().size() == 1) {
            return call(map.cells().get(0), SampleFeature.SAMPLES, query, context)
                    .thenApply(GatewaySample::decode);
        }
        if (query.hasFollows()) {
            return candidates(map.cells().stream(), query, context)
                    .thenCompose(replies -> choose(query, replies, context));
        }
        Cell own = map.cellOf(UserRange.positionOf(query.getViewer()));
        return call(own, SampleFeature.CANDIDATES, query, context)
                .thenCompose(first -> candidates(
                                map.cells().stream().filter(cell -> !cell.equals(own)),
                                query.toBuilder().setFollows(first.getFollows()).build(),
                                context)
                        .thenCompose(others -> choose(
                                query,
                                Stream.concat(Stream.of(first), others.stream()).toList(),
                                context)));
    }

    private CompletableFuture<List<SampleReply>> candidates(
            Stream<Cell> targets, SampleQuery query, QueryContext context) {
        return CellResponses.all(targets.map(cell -> call(cell, SampleFeature.CANDIDATES, query, context))
                .toList());
    }

    /** The candidates of a post from all cells. There are none if its cell is unavailable, because its author is unknown. */
    private record Candidates(String author, List<Liker> ranked) {
        static Candidates of(SampleQuery query, int index, List<SampleReply> replies) {
            List<SampleLikers> parts =
                    replies.stream().map(reply -> reply.getPosts(index)).toList();
            List<Liker> all = parts.stream()
                    .flatMap(part -> part.getLikersList().stream())
                    .map(Liker::of)
                    .toList();
            return parts.stream()
                    .filter(SampleLikers::hasAuthor)
                    .findFirst()
                    .map(part -> new Candidates(part.getAuthor(), Sampler.rank(query, index, all)))
                    .orElse(new Candidates("", List.of()));
        }

        List<RegisterKey> blocks(String viewer) {
            return Stream.of(author, viewer)
                    .filter(user -> !user.isEmpty())
                    .flatMap(user -> ranked.stream().map(liker -> Blocks.key(user, liker.user())))
                    .toList();
        }
    }

    private CompletableFuture<List<Optional<List<Liker>>>> choose(
            SampleQuery query, List<SampleReply> replies, QueryContext context) {
        List<Candidates> posts = IntStream.range(0, query.getPostsCount())
                .mapToObj(index -> Candidates.of(query, index, replies))
                .toList();
        Set<RegisterKey> keys = posts.stream()
                .flatMap(post -> post.blocks(query.getViewer()).stream())
                .collect(Collectors.toSet());
        return RemoteRegisters.read(cells, viewerOf(query), keys).thenApply(blocks -> {
            List<Optional<List<Liker>>> samples = new ArrayList<>();
            for (Candidates post : posts) {
                if (blocks.keySet().containsAll(post.blocks(query.getViewer()))) {
                    samples.add(Sampler.choose(
                            query,
                            samples.size(),
                            post.ranked(),
                            post.author(),
                            (user, liker) -> blocks.get(Blocks.key(user, liker)).present()));
                } else {
                    context.values().markPartial();
                    samples.add(Optional.of(List.of()));
                }
            }
            return samples;
        });
    }

    private static String viewerOf(SampleQuery query) {
        return query.getViewer().isEmpty() ? null : query.getViewer();
    }

    private CompletableFuture<SampleReply> call(Cell cell, String path, SampleQuery query, QueryContext context) {
        ForwardedRead read = ForwardedRead.newBuilder()
                .setMethod(HttpMethod.GET.name())
                .setTarget(path)
                .setClient(ByteString.copyFrom(context.client().address()))
                .setBody(query.toByteString())
                .build();
        return CellResponses.ifServed(cells.request(cell, viewerOf(query), read))
                .thenApply(response -> {
                    if (response.isPresent()) {
                        return parse(response.get());
                    }
                    context.values().markPartial();
                    return emptyReply(query);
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
