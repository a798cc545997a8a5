package dev.likewise.replication.region;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.ReceiptsPage;
import dev.likewise.replication.proto.ReceiptsPull;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.ReceiptEntries;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Copies all receipts over the link to one sibling, in both directions, one page at a time.
 *
 * <p>Receipts normally travel in records. But a snapshot skips records, and a node that knows no sibling leaves
 * receipts out. So a node fetches the receipts of each sibling once, and again after each snapshot.
 */
public final class ReceiptExchange {
    /** A page that has not come, or that the disk did not take, is asked for again after this time. */
    static final long RETRY_MILLIS = 1_000;

    /** The receipts on this node's disk. No method may block, and the callbacks run later on the region's thread. */
    public interface Disk {
        /** A number that rises while a shard takes a snapshot. A fetch that began in an earlier round is incomplete. */
        long round();

        /** Whether a sibling's last page was stored in this round. The answer outlives a restart. */
        boolean hasAllOf(ReplicaId sibling);

        /** Reads a page of durable receipts. The result is empty if the disk fails. */
        void read(ByteString from, Consumer<Optional<ReceiptsPage>> done);

        /** Stores a page durably. The result is false if the disk fails. */
        void write(ReplicaId sibling, long round, ReceiptsPage page, Consumer<Boolean> done);
    }

    private final ReplicaId self;
    private final ReplicaId sibling;
    private final Consumer<Frame> link;
    private final Supplier<List<ShardView>> views;
    private final Disk disk;

    private long round = -1;

    /** What this node had applied when the round began, by shard. */
    private List<VersionVector> appliedAtStart = List.of();

    private ReceiptsPull pull = ReceiptsPull.getDefaultInstance();
    private long askAt;

    /** The page that waits for its taps; {@code null} if none does. */
    private ReceiptsPage page;

    private List<VersionVector> pageNeeds = List.of();
    private long pagesStored;
    private boolean writing;
    private boolean reading;

    ReceiptExchange(
            ReplicaId self, ReplicaId sibling, Consumer<Frame> link, Supplier<List<ShardView>> views, Disk disk) {
        this.self = self;
        this.sibling = sibling;
        this.link = link;
        this.views = views;
        this.disk = disk;
    }

    boolean isComplete() {
        return disk.hasAllOf(sibling);
    }

    long pagesStored() {
        return pagesStored;
    }

    /** Begins the fetch, or repeats its request. {@code reported} are the sibling's shards, by number. */
    void tick(Now now, List<PeerView> reported) {
        // The round is read before the views, so a snapshot that the views do not show yet will end this round.
        long current = disk.round();
        if (writing || isComplete() || views.get().stream().anyMatch(ShardView::pending)) {
            return;
        }
        if (round != current) {
            round = current;
            appliedAtStart = applied();
            turnTo(ByteString.EMPTY);
            askAt = now.ticks();
        }
        if (page != null) {
            storeIfApplied(now);
        } else if (now.ticks() >= askAt && canGiveAll(reported)) {
            ask(now);
        }
    }

    /** The sibling has the receipts of the records that a snapshot has skipped here only when it has those records. */
    private boolean canGiveAll(List<PeerView> reported) {
        return reported.stream().noneMatch(PeerView::pending)
                && coversRegion(reported.stream().map(PeerView::applied).toList(), appliedAtStart, sibling);
    }

    private void turnTo(ByteString from) {
        page = null;
        pull = ReceiptsPull.newBuilder().setId(pull.getId() + 1).setFrom(from).build();
    }

    private void ask(Now now) {
        askAt = now.ticks() + RETRY_MILLIS;
        link.accept(Frame.newBuilder().setReceiptsPull(pull).build());
    }

    /** Answers a request. Drops it while another one is read, so that a sibling cannot pile up work. */
    void serve(ReceiptsPull asked) {
        if (!reading) {
            reading = true;
            disk.read(asked.getFrom(), result -> {
                reading = false;
                result.ifPresent(read -> link.accept(Frame.newBuilder()
                        .setReceiptsPage(read.toBuilder().setId(asked.getId()))
                        .build()));
            });
        }
    }

    /** @throws IllegalArgumentException if the page is malformed */
    void received(Now now, ReceiptsPage got) {
        if (writing || page != null || got.getId() != pull.getId()) {
            return;
        }
        if (got.getAppliedCount() != appliedAtStart.size()) {
            throw new IllegalArgumentException("a page of receipts names " + got.getAppliedCount()
                    + " shards (expected: " + appliedAtStart.size() + ")");
        }
        got.getReceiptsList().forEach(ReceiptEntries::receipt);
        pageNeeds = got.getAppliedList().stream()
                .map(shard -> Frames.vector(shard.getAppliedList()))
                .toList();
        page = got;
        storeIfApplied(now);
    }

    /** A receipt is never stored before its tap. Else a retry could be told of a tap that is lost with the sibling. */
    void storeIfApplied(Now now) {
        if (page == null || !coversRegion(applied(), pageNeeds, self)) {
            return;
        }
        ReceiptsPage taken = page;
        page = null;
        writing = true;
        disk.write(sibling, round, taken, stored -> {
            writing = false;
            if (stored) {
                pagesStored++;
                turnTo(taken.getNext());
                if (!taken.getNext().isEmpty() && round == disk.round()) {
                    ask(now);
                }
            }
        });
    }

    private List<VersionVector> applied() {
        return views.get().stream().map(ShardView::applied).toList();
    }

    /**
     * Compares the logs of this region in all shards, except the logs of this node and of the holder of {@code has}.
     */
    private boolean coversRegion(List<VersionVector> has, List<VersionVector> needed, ReplicaId holder) {
        for (int shard = 0; shard < needed.size(); shard++) {
            for (ReplicaId origin : needed.get(shard).asMap().keySet()) {
                if (origin.isSiblingOf(self)
                        && !origin.equals(holder)
                        && has.get(shard).seq(origin) < needed.get(shard).seq(origin)) {
                    return false;
                }
            }
        }
        return true;
    }
}
