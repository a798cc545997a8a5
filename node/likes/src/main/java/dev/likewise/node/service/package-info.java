/**
 * What all features share: reading and writing registers, taps of any relation, admission, sessions, pages and blocks.
 * Start at {@code SharedServices}, which creates the services of a node or a gateway.
 */
package dev.likewise.node.service;
