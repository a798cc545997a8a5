/**
 * Links over TCP: the sockets under {@link dev.likewise.replication.link.Gossip}.
 *
 * <p>The node holds {@code PeerLinks}. {@code Gossip} drives {@code LinkTable}, which has one {@code Connection} for
 * each socket. Incoming bytes pass {@code GossipTls}, {@code FrameCodec}, {@code CertificateCheck} and {@code
 * FaultHandler}. {@code StatusBoard}, {@code ClockWatch} and {@code LinkLog} inform operators.
 *
 * <p>All connections run on one event loop. This package makes no decision of the protocol. A peer cannot make this
 * node hold unbounded memory.
 */
package dev.likewise.node.peer;
