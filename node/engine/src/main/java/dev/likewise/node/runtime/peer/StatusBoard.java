package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.runtime.peer.Connection.Traffic;
import dev.likewise.node.runtime.peer.PeerLinks.LocalNode;
import dev.likewise.replication.link.LinkStatus;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.PeerProgress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Builds the status of each peer for operators: link state, lag and traffic. Gossip event loop only. */
final class StatusBoard {
    private static final double MILLIS_PER_SECOND = 1_000;

    private final LocalNode node;
    private final LinkTable table;
    private final List<LagHistory> histories = new ArrayList<>();

    StatusBoard(LocalNode node, LinkTable table) {
        this.node = node;
        this.table = table;
    }

    /** Returns the current state of the links, and how far each peer lags behind this node's own log. */
    List<PeerStatus> map(List<LinkStatus> links, long nowTicks) {
        List<ShardView> views = node.views().get();
        for (int shard = 0; shard < views.size(); shard++) {
            if (shard == histories.size()) {
                histories.add(new LagHistory());
            }
            histories.get(shard).add(views.get(shard).applied().seq(node.self()), nowTicks);
        }
        return links.stream().map(link -> map(link, views, nowTicks)).toList();
    }

    private PeerStatus map(LinkStatus link, List<ShardView> views, long nowTicks) {
        // A peer that was never contacted is identified by its address, which has no slash.
        Optional<ReplicaId> peer =
                Optional.of(link.peer()).filter(name -> name.contains("/")).map(ReplicaId::parse);
        long deltas = 0;
        long ageMillis = 0;
        for (int shard = 0; shard < views.size(); shard++) {
            ShardView view = views.get(shard);
            long own = view.applied().seq(node.self());
            long has = peer.map(view.peers()::get).map(PeerProgress::ackedSeq).orElse(0L);
            if (has < own) {
                deltas += own - has;
                ageMillis = Math.max(ageMillis, histories.get(shard).ageOfFirstAfter(has, nowTicks));
            }
        }
        Traffic traffic = table.traffic(link.link(), peer);
        return new PeerStatus(
                link.peer(),
                peer.map(ReplicaId::region).orElse(""),
                link.address(),
                state(link),
                link.reason(),
                link.version(),
                link.protocol(),
                link.dialed(),
                deltas,
                ageMillis / MILLIS_PER_SECOND,
                link.roundTripMicros(),
                link.clockOffsetMicros(),
                traffic.bytesIn(),
                traffic.bytesOut(),
                traffic.registersIn(),
                traffic.registersOut());
    }

    private static String state(LinkStatus link) {
        if (link.up()) {
            return "up";
        }
        return link.rejected() ? "rejected" : "down";
    }

    /**
     * Records when a shard's own log reached each length, in bounded memory. This gives the age of the first delta that
     * a peer is missing, to within an eighth.
     */
    static final class LagHistory {
        private static final int SAMPLES = 256;

        private final long[] seqs = new long[SAMPLES];
        private final long[] ticks = new long[SAMPLES];
        private int size;

        /** Records that the log now ends at this sequence number. */
        void add(long seq, long nowTicks) {
            if (size > 0 && seqs[size - 1] >= seq) {
                return;
            }
            if (size == SAMPLES) {
                downsample(nowTicks);
            }
            seqs[size] = seq;
            ticks[size] = nowTicks;
            size++;
        }

        /** Drops samples that are closer to their neighbors than an eighth of their age. Always frees a slot. */
        private void downsample(long nowTicks) {
            int kept = 1;
            for (int i = 1; i < size - 1; i++) {
                boolean close = ticks[i + 1] - ticks[kept - 1] <= (nowTicks - ticks[i + 1]) / 8;
                if (!close) {
                    copy(i, kept++);
                }
            }
            copy(size - 1, kept++);
            size = Math.min(kept, SAMPLES - 1);
        }

        private void copy(int from, int to) {
            seqs[to] = seqs[from];
            ticks[to] = ticks[from];
        }

        /** Returns the age in milliseconds of the first delta after {@code seq}, or 0 if there is none. */
        long ageOfFirstAfter(long seq, long nowTicks) {
            int found = Arrays.binarySearch(seqs, 0, size, seq + 1);
            int first = found >= 0 ? found : -found - 1;
            return first == size ? 0 : nowTicks - ticks[first];
        }
    }
}
