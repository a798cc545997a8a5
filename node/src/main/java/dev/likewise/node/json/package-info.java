/**
 * JSON of operators' answers. A record is written and read by its components, so the node and the command line share one type
 * for each answer.
 *
 * <p>This is not jackson-databind: its first answer costs about 0.5 s of processor time, which is more than a whole short
 * command needs.
 */
package dev.likewise.node.json;
