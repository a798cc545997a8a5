/**
 * What the nodes of one region do for each other: they send each user's requests to one home, and they answer a tap
 * when a second disk has it. Start at {@link dev.likewise.replication.region.Region}; see {@code docs/regions.md}.
 */
package dev.likewise.replication.region;
