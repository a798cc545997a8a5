/**
 * Identifies callers and checks their rights. Routes ask {@link dev.likewise.node.http.auth.Credentials}. This package
 * knows requests and problems, but not likes.
 */
package dev.likewise.node.http.auth;
