/**
 * JSON of operators' answers. A record is written and read by its components, so the node and the command line share
 * one type for each answer.
 *
 * <p>Jackson's core parses and writes the text. ADR 0018 says why no library binds the records.
 */
package dev.likewise.node.json;
