/** What the tests of several packages share: servers over a fake node, and clients for each protocol. */
package dev.likewise.node.testing;
