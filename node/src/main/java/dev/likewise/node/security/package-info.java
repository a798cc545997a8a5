/**
 * Keys and certificates that the node reads from files, private files, and log output without user data. Depends on
 * nothing else here.
 */
package dev.likewise.node.security;
