/**
 * Utilities that the server and the client commands share, such as the syntax of durations and addresses. They use
 * nothing else of Likewise, and ship in the node's jar because they are too small for a module.
 */
package dev.likewise.common;
