/** Runs Likewise in tests: one node with {@code LikewiseContainer}, or several regions with {@code LikewiseCluster}. */
package dev.likewise.testcontainers;
