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
 * All connections there are, and for each peer the one that stands.
 *
 * <p>Where both sides dialled at the same time, the connection that the smaller replica id dialled stays; both sides decide
 * so on their own. Where one side dialled twice, it has given up the older.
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

    /** The link that stands to a peer. */
    Optional<Link> to(ReplicaId peer) {
        return Optional.ofNullable(up.get(peer));
    }

    boolean isUp(Link link) {
        return link.peer() != null && up.get(link.peer()) == link;
    }

    /** Whether a newly identified link is the one to stay. */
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

    /** Forgets a connection; returns whether it stood. */
    boolean remove(Link link) {
        open.remove(link.id);
        return link.peer() != null && up.remove(link.peer(), link);
    }

    Collection<Link> open() {
        return open.values();
    }

    /** The peers to which a link stands. */
    Set<ReplicaId> peers() {
        return up.keySet();
    }

    /** One connection, from its first byte to its last: who is on the other side, and what was said on it. */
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

        /** Who is on the other side; {@code null} before its Hello. */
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
         * Takes a report of the other side.
         *
         * @return the numbers of the shards it speaks of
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
     * Round trips and the other side's clock, from reports that acknowledge each other: the round trip is what passed between
     * sending a report and hearing that it came, less what the other side held it for. The smallest of the last few is
     * believed.
     *
     * <p>Source: Mills, NTP, RFC 5905, section 8 (offset and delay) and section 10 (the sample of least delay).
     */
    static final class Pings {
        private static final int SAMPLES = 8;

        private record Sample(long roundTripMicros, long offsetMicros) {}

        private final ArrayDeque<Sample> samples = new ArrayDeque<>();

        /**
         * Takes one exchange.
         *
         * @param roundTripMicros at least 0
         * @param peerWallMicros the other's wall clock when it sent its report
         * @param wallMicros the own wall clock when the report came
         */
        void add(long roundTripMicros, long peerWallMicros, long wallMicros) {
            if (samples.size() == SAMPLES) {
                samples.removeFirst();
            }
            samples.addLast(new Sample(roundTripMicros, peerWallMicros + roundTripMicros / 2 - wallMicros));
        }

        /** The smallest of the last round trips, microseconds; −1 if there was none. */
        long roundTripMicros() {
            return samples.stream().mapToLong(Sample::roundTripMicros).min().orElse(-1);
        }

        /** The other's wall clock minus the own one, microseconds, by the fastest of the last exchanges; 0 if none. */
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
