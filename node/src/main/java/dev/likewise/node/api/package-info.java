/**
 * What the HTTP side and operators can ask a node: interfaces, and immutable records. The records of operators' answers
 * are written to JSON by the node and read by the command line.
 */
package dev.likewise.node.api;
