/**
 * The command line. {@code Likewise} lists all commands. They are in {@code command} (calls to nodes), {@code local}
 * (work on this machine) and {@code replay}. They call nodes through {@code client} and print through {@code shell}.
 *
 * <p>A command gets streams, environment and time from a {@link dev.likewise.cli.shell.Shell}. So tests run commands as
 * a user does, and see what a user sees.
 */
package dev.likewise.cli;
