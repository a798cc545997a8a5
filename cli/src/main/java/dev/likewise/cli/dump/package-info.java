/** Reads the files that other systems dump, for {@code likewise import}. Start at {@link dev.likewise.cli.dump.Dump}. */
package dev.likewise.cli.dump;
