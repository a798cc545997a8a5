/**
 * Commands that follow the changes of a cluster for ever, and give them to other systems ({@code docs/events.md}).
 *
 * <p>The {@link dev.likewise.cli.consumer.Follower} reads from any node, and gives each page to a {@link
 * dev.likewise.cli.consumer.FeedConsumer}. The {@link dev.likewise.cli.consumer.Ledger} is the consumer that turns
 * changes into deltas. One thread does all this.
 */
package dev.likewise.cli.consumer;
