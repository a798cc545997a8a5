package dev.likewise.simulations.sim;

import dev.likewise.replication.feed.FeedEvent;
import dev.likewise.replication.feed.FeedEvent.Place;
import dev.likewise.replication.feed.FeedPage;
import dev.likewise.replication.feed.FeedPosition;
import dev.likewise.replication.feed.FeedReader;
import dev.likewise.replication.feed.FeedReader.TrimmedException;
import dev.likewise.replication.store.ShardReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A consumer that follows the change feed of one node, page by page. Sometimes it is killed, and goes on from the last
 * event that it has seen. Records that were trimmed before it read them are skipped, because the node says so.
 */
final class FeedConsumer {
    private static final int PAUSE_MAX_MICROS = 400_000;
    private static final int LIMIT_MAX = 6;
    private static final int KILLED_PERCENT = 20;
    private static final int ALL = 1_000;

    private final World world;
    private final SimNode node;
    private final Map<Place, FeedEvent> seen = new LinkedHashMap<>();
    private FeedPosition at;

    /** By shard, the last record that was trimmed before the consumer read it; 0 if there is none. */
    private final long[] skippedTo;

    FeedConsumer(World world, SimNode node) {
        this.world = world;
        this.node = node;
        this.at = FeedPosition.start(world.plan.placement().shards());
        this.skippedTo = new long[at.shards()];
    }

    /** Reads a page from time to time. */
    void start(Seeded random) {
        world.time.after(random.between(1, PAUSE_MAX_MICROS), () -> {
            if (node.process() != null && node.process().storeWorks()) {
                read(random.between(1, LIMIT_MAX), random);
            }
            start(random);
        });
    }

    private void read(int limit, Seeded random) {
        FeedPage page = page(limit);
        int size = page.entries().size();
        boolean killed = random.chance(KILLED_PERCENT);
        page.entries().subList(0, killed ? random.below(size + 1) : size).forEach(this::see);
        if (!killed) {
            at = page.next();
        }
    }

    private void see(FeedPage.Entry entry) {
        FeedEvent event = entry.event();
        require(seen.put(event.place(), event) == null, "an event is told once", event.toString());
        at = entry.after();
    }

    private FeedPage page(int limit) {
        List<ShardReader> shards = new ArrayList<>();
        List<Long> ends = new ArrayList<>();
        for (int shard = 0; shard < at.shards(); shard++) {
            shards.add(node.store().shard(shard));
            ends.add(world.mutation.feedEnd(node, shard));
        }
        FeedPosition end = FeedPosition.behind(ends);
        FeedReader reader = new FeedReader(node.id, shards);
        require(!at.isBeyond(end), "what was told is still there", at + " beyond " + end);
        try {
            return reader.page(at, end, limit);
        } catch (TrimmedException trimmed) {
            skipTo(reader.oldest(end));
            return reader.page(at, end, limit);
        }
    }

    private void skipTo(FeedPosition oldest) {
        for (int shard = 0; shard < at.shards(); shard++) {
            if (oldest.seq(shard) > at.seq(shard)) {
                skippedTo[shard] = oldest.seq(shard);
            }
        }
        at = at.orLater(oldest);
    }

    /** Reads to the end. The consumer must have seen every event once, except those of trimmed records. */
    void finish() {
        FeedPage page;
        do {
            page = page(ALL);
            page.entries().forEach(this::see);
            at = page.next();
        } while (page.more());
        Map<Place, FeedEvent> left = new LinkedHashMap<>(seen);
        for (int shard = 0; shard < at.shards(); shard++) {
            for (FeedEvent event : world.laws.history.log(shard, node.id).events()) {
                FeedEvent told = left.remove(event.place());
                boolean skipped = event.place().seq() <= skippedTo[shard];
                require(skipped || event.equals(told), "every event that is kept is told", event + " was " + told);
            }
        }
        require(
                left.isEmpty(),
                "the feed tells only events that happened",
                left.values().toString());
    }

    private void require(boolean holds, String law, String detail) {
        if (!holds) {
            throw new LawBroken(law, node, LawBroken.ANY, detail);
        }
    }
}
