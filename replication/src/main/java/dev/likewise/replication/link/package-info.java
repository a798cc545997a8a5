/**
 * The links between one node and its peers: dialing, handshake, status reports and membership. One link carries all
 * shards. Start at {@link dev.likewise.replication.link.Gossip}, a state machine whose driver owns the sockets and the
 * clock.
 */
package dev.likewise.replication.link;
