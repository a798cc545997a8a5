/**
 * The commands that call nodes: they read options, call {@code client} and print the result. {@code BaseCommand} is the
 * base of all commands.
 */
package dev.likewise.cli.command;
