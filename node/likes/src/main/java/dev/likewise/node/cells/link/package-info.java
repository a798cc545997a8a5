/**
 * A node's end of the links from gateways, and the encodings that both ends share ({@code docs/internals/cells.md}).
 */
package dev.likewise.node.cells.link;
