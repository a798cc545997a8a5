/** Runs nodes as processes, on disks that can fail. Chaos runs and the process tests use it. */
package dev.likewise.simulations.process;
