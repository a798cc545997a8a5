/** What the tests of several packages share: servers over a node in memory, and clients for each protocol. */
package dev.likewise.node.testing;
