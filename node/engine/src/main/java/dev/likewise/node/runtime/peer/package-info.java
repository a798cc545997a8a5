/**
 * The TCP transport underneath {@link dev.likewise.replication.link.Gossip}.
 *
 * <p>The node owns {@code PeerLinks}. {@code Gossip} drives {@code LinkTable}, which has one {@code Connection} per
 * socket. Incoming bytes pass through {@code GossipTls}, {@code FrameCodec}, {@code CertificateCheck} and
 * {@code FaultHandler}. {@code StatusBoard}, {@code ClockWatch} and {@code LinkLog} report to operators.
 *
 * <p>All connections run on one event loop. This package makes no protocol decisions, and a peer cannot make the node
 * hold unbounded memory.
 */
package dev.likewise.node.runtime.peer;
