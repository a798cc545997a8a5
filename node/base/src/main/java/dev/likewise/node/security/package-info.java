/**
 * Keys and certificates loaded from files, owner-only files, and logging without user data. Depends on no other package
 * of the node.
 */
package dev.likewise.node.security;
