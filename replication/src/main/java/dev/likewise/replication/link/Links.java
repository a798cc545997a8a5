package dev.likewise.replication.link;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Reports.Knowledge;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.Hello;
import dev.likewise.replication.proto.Report;
import dev.likewise.replication.replica.Now;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * All open connections. For each peer at most one of them is up, which means that it carries the shards' messages.
 *
 * <p>If both sides dial at the same time, each side keeps the connection that the smaller replica id dialled. If one
 * side dials twice, it has given up the older connection, so the newer one stays.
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

    /** A connection that is not closed yet. */
    Optional<Link> get(long id) {
        return Optional.ofNullable(open.get(id));
    }

    /** The link to a peer, if one is up. */
    Optional<Link> to(ReplicaId peer) {
        return Optional.ofNullable(up.get(peer));
    }

    boolean isUp(Link link) {
        return link.peer() != null && up.get(link.peer()) == link;
    }

    /** Whether to keep a link whose Hello has just arrived. */
    boolean wins(Link link) {
        Link other = up.get(link.peer());
        if (other == null || other == link || other.dialled == link.dialled) {
            return true;
        }
        return link.dialled == (self.compareTo(link.peer()) < 0);
    }

    void markUp(Link link) {
        up.put(link.peer(), link);
    }

    /** Forgets a connection, and returns whether it was up. */
    boolean remove(Link link) {
        open.remove(link.id);
        return link.peer() != null && up.remove(link.peer(), link);
    }

    Collection<Link> open() {
        return open.values();
    }

    /** The peers whose link is up. */
    Set<ReplicaId> peers() {
        return up.keySet();
    }

    /** One connection: its peer, and the reports in both directions. */
    static final class Link {
        final long id;
        final String address;
        final boolean dialled;
        final Reports.Reader heard;
        final Pings pings = new Pings();
        private final Reports.Writer reports = new Reports.Writer();
        private ReplicaId peer;
        private long lastHeardTicks;
        private long lastReportTicks;

        Link(long id, String address, boolean dialled, int shards, long ticks) {
            this.id = id;
            this.address = address;
            this.dialled = dialled;
            this.heard = new Reports.Reader(shards);
            this.lastHeardTicks = ticks;
        }

        /** The replica on the other side; {@code null} before its Hello. */
        ReplicaId peer() {
            return peer;
        }

        void identified(ReplicaId said) {
            peer = said;
        }

        void heardSomething(long ticks) {
            lastHeardTicks = ticks;
        }

        long lastHeardTicks() {
            return lastHeardTicks;
        }

        /** The first frame. */
        Frame hello(Now now, GossipSettings settings, ReplicaId self, long run, Knowledge known) {
            return Frame.newBuilder()
                    .setHello(Hello.newBuilder()
                            .setProtocol(Handshake.PROTOCOL)
                            .setCluster(settings.cluster())
                            .setShards(settings.placement().shards())
                            .setSpread(settings.placement().spread())
                            .setReplica(self.toString())
                            .setRun(run)
                            .setReport(report(now, known)))
                    .build();
        }

        boolean isReportDue(Now now, long heartbeatMillis) {
            return now.ticks() - lastReportTicks >= heartbeatMillis;
        }

        /** A heartbeat. */
        Frame heartbeat(Now now, Knowledge known) {
            return Frame.newBuilder().setReport(report(now, known)).build();
        }

        private Report.Builder report(Now now, Knowledge known) {
            lastReportTicks = now.ticks();
            Report.Builder report = reports.next(now, known).setSeen(heard.number());
            return heard.number() == 0 ? report : report.setSeenAgeMicros(1_000 * (now.ticks() - heard.cameAt()));
        }

        /**
         * Takes a report of the peer.
         *
         * @return the numbers of the shards that it updates
         */
        List<Integer> take(Now now, Report report) {
            if (report.getSeenAgeMicros() < 0) {
                throw new IllegalArgumentException(
                        "seen_age_micros: " + report.getSeenAgeMicros() + " (expected: >= 0)");
            }
            reports.seen(report.getSeen()).ifPresent(sentAt -> {
                long roundTrip = 1_000 * (now.ticks() - sentAt) - report.getSeenAgeMicros();
                pings.add(Math.max(0, roundTrip), report.getWallMicros(), now.wallMicros());
            });
            return heard.take(report, now.ticks());
        }
    }

    /**
     * Measures the round trip and the peer's clock. Each report confirms the last report of the other side. The round
     * trip is the time from sending a report to its confirmation, minus the time that the peer held it. The shortest
     * recent round trip is the most exact sample.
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
         * @param wallMicros the own wall clock when the report arrived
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

        /** The peer's wall clock minus the own, from the shortest recent round trip; 0 without a sample. */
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
