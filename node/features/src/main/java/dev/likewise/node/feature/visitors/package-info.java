/**
 * Likes without an account ({@code docs/how-to/integrate/visitors.md}, ADR 0029). Visitor tokens are verified
 * in {@code http.auth}.
 */
package dev.likewise.node.feature.visitors;
