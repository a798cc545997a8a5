package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsFiles.PemFile;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Settings and limits of a node's links.
 *
 * @param bind the listening address; port 0 for any
 * @param tls the TLS files; empty for plaintext links
 * @param frameBytesMax the maximum frame size, excluding the length field; must fit the largest delta
 * @param writeBytesMax the maximum bytes queued for one peer; beyond that, frames are dropped until half has been sent
 * @param inboxBytesMax the maximum bytes of peers' deltas queued for the writers; beyond that, reading pauses
 * @param acceptedMax the maximum number of accepted connections; further ones are closed immediately
 * @param connectMillis the connect timeout
 * @param closeMillis how long a closing connection may flush its output; a stopping node uses its own limit
 * @param tickMillis the period of the protocol's ticks; at most 100
 * @param maxClockDriftMicros how far the hybrid clock may follow a peer ahead of the wall clock
 * @param faultSeed the random seed of link faults
 */
public record PeerSettings(
        InetSocketAddress bind,
        Optional<GossipTlsFiles> tls,
        int frameBytesMax,
        int writeBytesMax,
        long inboxBytesMax,
        int acceptedMax,
        int connectMillis,
        int closeMillis,
        int tickMillis,
        long maxClockDriftMicros,
        long faultSeed) {
    private static final int FRAME_BYTES_MAX = 8 << 20;
    private static final int WRITE_BYTES_MAX = 256 << 20;

    /** The settings of a node. */
    public static PeerSettings of(NodeConfig config) {
        Optional<GossipTlsFiles> tls = config.settings()
                .gossipTls()
                .files()
                .map(own -> new GossipTlsFiles(
                        own,
                        config.settings().gossipTls().authorities().orElseThrow(),
                        new CertifiedRegion(config.cluster(), config.region())));
        return standard(config.settings().node().gossip(), tls, config.placement(), config.replica());
    }

    /**
     * Returns the production settings. A peer's write buffer holds everything that the protocol may have in flight, up
     * to 256 MiB: one frame and, for each shard, a window, a pull, a snapshot's chunks and a full count lane. Frames
     * are therefore dropped only when retransmissions pile up. The inbox shared by all peers holds twice as much.
     */
    public static PeerSettings standard(
            InetSocketAddress bind, Optional<GossipTlsFiles> tls, ShardPlacement placement, ReplicaSettings replica) {
        long bytesPerShard = (long) Math.max(replica.windowBytes(), replica.deltaBytes())
                + Math.max(replica.pullBytes(), replica.deltaBytes())
                + (long) replica.snapshots().windowChunks() * SnapshotSettings.CHUNK_BYTES
                + (long) CountLaneSettings.ROW_BYTES * replica.lane().subjectsMax();
        long inFlight = Math.min(WRITE_BYTES_MAX, placement.shards() * bytesPerShard + FRAME_BYTES_MAX);
        return new PeerSettings(
                bind,
                tls,
                FRAME_BYTES_MAX,
                (int) inFlight,
                2 * inFlight,
                256,
                3_000,
                2_000,
                50,
                replica.maxClockDriftMicros(),
                0);
    }

    /**
     * The TLS files of links.
     *
     * @param own this node's certificate and key, for both directions
     * @param authorities the certificates of the trusted authorities
     * @param self the cluster and region that the own certificate must name
     */
    public record GossipTlsFiles(TlsFiles own, PemFile authorities, CertifiedRegion self) {
        List<Path> paths() {
            return List.of(own.certificates().path(), own.key().path(), authorities.path());
        }
    }

    /**
     * The identity in a certificate: the URI {@code spiffe://CLUSTER/REGION} among its subject alternative names (RFC
     * 5280, section 4.2.1.6; the form of a SPIFFE ID). Host names are not checked, because nodes move.
     */
    public record CertifiedRegion(String cluster, String region) {
        private static final String SCHEME = "spiffe://";
        /** GeneralName: uniformResourceIdentifier. */
        private static final int URI = 6;

        String uri() {
            return uriPrefix() + region;
        }

        /** Returns the URI prefix shared by all regions of this cluster. */
        String uriPrefix() {
            return SCHEME + cluster + "/";
        }

        /** The URIs that a certificate names; empty if it cannot be understood. */
        static List<String> uris(X509Certificate certificate) {
            try {
                Collection<List<?>> names = certificate.getSubjectAlternativeNames();
                return names == null
                        ? List.of()
                        : names.stream()
                                .filter(name -> name.get(0).equals(URI))
                                .map(name -> (String) name.get(1))
                                .toList();
            } catch (CertificateParsingException e) {
                return List.of();
            }
        }

        /** The region of this cluster that a certificate names; empty if it names none or several. */
        Optional<String> regionOf(X509Certificate certificate) {
            List<String> regions = uris(certificate).stream()
                    .filter(uri -> uri.startsWith(uriPrefix()))
                    .map(uri -> uri.substring(uriPrefix().length()))
                    .toList();
            return regions.size() == 1 ? Optional.of(regions.get(0)) : Optional.empty();
        }
    }
}
