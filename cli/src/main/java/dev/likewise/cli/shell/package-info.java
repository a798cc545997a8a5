/** The environment of every command: streams, variables, time, exit codes. */
package dev.likewise.cli.shell;
