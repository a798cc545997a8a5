/** Copies backups from nodes to a directory or a bucket, lists them, and deletes expired ones (ADR 0066). */
package dev.likewise.cli.backup;
