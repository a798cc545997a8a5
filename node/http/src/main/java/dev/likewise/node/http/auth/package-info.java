/**
 * Authentication and authorization, which routes use through {@link dev.likewise.node.http.auth.Credentials}. This
 * package depends on requests and errors, but not on any feature.
 */
package dev.likewise.node.http.auth;
