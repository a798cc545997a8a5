/** Copies backups from nodes to a directory or a bucket, and deletes old ones (ADR 0066). */
package dev.likewise.cli.backup;
