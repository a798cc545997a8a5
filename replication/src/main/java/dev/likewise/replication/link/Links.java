package dev.likewise.replication.link;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Reports.ReportedState;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.replica.Now;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * All open connections. At most one connection per peer is <i>up</i>, which means that it carries the shards' messages.
 *
 * <p>If both sides dial simultaneously, both keep the connection that the smaller replica id dialed. If one side dials
 * twice, it has abandoned the older connection, so the newer one is kept.
 */
final class Links {
    private final ReplicaId self;
    private final NavigableMap<Long, Link> open = new TreeMap<>();
    private final NavigableMap<ReplicaId, Link> up = new TreeMap<>();

    Links(ReplicaId self) {
        this.self = self;
    }

    void add(Link link) {
        open.put(link.id, link);
    }

    /** Returns an open connection by its id. */
    Optional<Link> get(long id) {
        return Optional.ofNullable(open.get(id));
    }

    /** Returns the link to a peer, if one is up. */
    Optional<Link> to(ReplicaId peer) {
        return Optional.ofNullable(up.get(peer));
    }

    boolean isUp(Link link) {
        return link.peer() != null && up.get(link.peer()) == link;
    }

    /** Whether to keep a link whose Hello has just arrived. */
    boolean wins(Link link) {
        Link other = up.get(link.peer());
        if (other == null || other == link || other.dialed == link.dialed) {
            return true;
        }
        return link.dialed == (self.compareTo(link.peer()) < 0);
    }

    void markUp(Link link) {
        up.put(link.peer(), link);
    }

    /** Removes a connection, and returns whether it was up. */
    boolean remove(Link link) {
        open.remove(link.id);
        return link.peer() != null && up.remove(link.peer(), link);
    }

    Collection<Link> open() {
        return open.values();
    }

    /** The links that are up. */
    Collection<Link> up() {
        return up.values();
    }

    /** The peers whose link is up. */
    Set<ReplicaId> peers() {
        return up.keySet();
    }

    /** One connection: its peer, and the reports in both directions. */
    static final class Link {
        final long id;
        final String address;
        final boolean dialed;
        final Reports.Reader peerReports;
        final Pings pings = new Pings();

        /** The peer whose offer of a snapshot a retired node awaits on this connection. */
        Optional<NodeSummary> donor = Optional.empty();

        boolean isPeerDamaged;

        /** Whether the peer is of the cluster that this node belongs to or is joining. Only that decides on its name. */
        boolean isOfOwnSide;

        /** The negotiated protocol version; 0 before the peer's Hello. */
        int protocol;

        String peerVersion = "";

        private final Reports.Writer reports = new Reports.Writer();
        private ReplicaId peer;
        private long lastReceivedTicks;
        private long lastReportTicks;

        Link(long id, String address, boolean dialed, int shards, long ticks) {
            this.id = id;
            this.address = address;
            this.dialed = dialed;
            this.peerReports = new Reports.Reader(shards);
            this.lastReceivedTicks = ticks;
        }

        /** The replica on the other side; {@code null} before its Hello. */
        ReplicaId peer() {
            return peer;
        }

        void identified(ReplicaId id) {
            peer = id;
        }

        /** The other side, as of its last report. */
        NodeSummary summary(ReplicaId replica) {
            return new NodeSummary(replica, peerReports.members(), peerReports.views(), isPeerDamaged);
        }

        void markActivity(long ticks) {
            lastReceivedTicks = ticks;
        }

        long lastReceivedTicks() {
            return lastReceivedTicks;
        }

        /** Builds the first frame of the handshake. */
        Frame hello(Now now, GossipSettings settings, NodeSummary own, boolean serving, ReportedState known) {
            return Frame.newBuilder()
                    .setHello(HelloFrame.newBuilder()
                            .setProtocol(settings.build().maxProtocol())
                            .setMinProtocol(settings.build().minProtocol())
                            .setVersion(settings.build().version())
                            .setCluster(settings.cluster())
                            .setShards(settings.placement().shards())
                            .setSpread(settings.placement().spread())
                            .setReplica(own.id().toString())
                            .setDamaged(own.isDamaged())
                            .setDialedAddress(dialed ? address : "")
                            .setServing(serving)
                            .putAllDeclarations(settings.declarations())
                            .setReport(report(now, known)))
                    .build();
        }

        boolean isReportDue(Now now, long heartbeatMillis) {
            return millisUntilReport(now, heartbeatMillis) <= 0;
        }

        long millisUntilReport(Now now, long heartbeatMillis) {
            return heartbeatMillis - (now.ticks() - lastReportTicks);
        }

        /** Builds a periodic report. */
        Frame heartbeat(Now now, ReportedState known) {
            return Frame.newBuilder().setReport(report(now, known)).build();
        }

        private ReportFrame.Builder report(Now now, ReportedState known) {
            lastReportTicks = now.ticks();
            ReportFrame.Builder report = reports.next(now, known).setSeen(peerReports.number());
            return peerReports.number() == 0
                    ? report
                    : report.setSeenAgeMicros(1_000 * (now.ticks() - peerReports.receivedAt()));
        }

        /**
         * Applies a report from the peer.
         *
         * @return the numbers of the shards that it updates
         */
        List<Integer> applyReport(Now now, ReportFrame report) {
            if (report.getSeenAgeMicros() < 0) {
                throw new IllegalArgumentException(
                        "seen_age_micros: " + report.getSeenAgeMicros() + " (expected: >= 0)");
            }
            reports.seen(report.getSeen()).ifPresent(sentAt -> {
                long roundTrip = 1_000 * (now.ticks() - sentAt) - report.getSeenAgeMicros();
                pings.add(Math.max(0, roundTrip), report.getWallMicros(), now.wallMicros());
            });
            return peerReports.apply(report, now.ticks());
        }
    }

    /**
     * Estimates the round-trip time and the peer's clock offset. Each report acknowledges the last report from the
     * other side, and a round trip is the time from sending a report to its acknowledgment, minus the time that the
     * peer held it. The shortest recent round trip is the most accurate sample.
     *
     * <p>Source: Mills, NTP, RFC 5905, section 8 (offset and delay) and section 10 (the sample of least delay).
     */
    static final class Pings {
        private static final int SAMPLES = 8;

        private record Sample(long roundTripMicros, long offsetMicros) {}

        private final ArrayDeque<Sample> samples = new ArrayDeque<>();

        /**
         * Adds a sample.
         *
         * @param roundTripMicros at least 0
         * @param peerWallMicros the peer's wall clock when it sent its report
         * @param wallMicros the local wall clock when the report arrived
         */
        void add(long roundTripMicros, long peerWallMicros, long wallMicros) {
            if (samples.size() == SAMPLES) {
                samples.removeFirst();
            }
            samples.addLast(new Sample(roundTripMicros, peerWallMicros + roundTripMicros / 2 - wallMicros));
        }

        /** The shortest recent round trip; −1 without a sample. */
        long roundTripMicros() {
            return samples.stream().mapToLong(Sample::roundTripMicros).min().orElse(-1);
        }

        /** The peer's wall clock minus the local one, from the shortest recent round trip; 0 without a sample. */
        long offsetMicros() {
            long least = roundTripMicros();
            return samples.stream()
                    .filter(sample -> sample.roundTripMicros() == least)
                    .mapToLong(Sample::offsetMicros)
                    .findFirst()
                    .orElse(0);
        }
    }
}
