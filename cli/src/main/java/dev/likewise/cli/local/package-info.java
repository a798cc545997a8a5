/**
 * The commands that work on this machine. {@code node}, {@code dev} and {@code demo} run nodes in this process.
 * {@code restore} and {@code salvage} work on a data directory, and {@code token} signs a token.
 */
package dev.likewise.cli.local;
