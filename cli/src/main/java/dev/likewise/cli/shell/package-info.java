/** What surrounds a command: streams, variables, time, exit codes, and output as tables or JSON. */
package dev.likewise.cli.shell;
