/**
 * {@code likewise notify}: turns likes into a few messages for the authors of posts (docs/notifications.md).
 *
 * <pre>
 * Ledger -> Notifier -> Rules -> Outbox -> Webhook, KafkaTopic
 * </pre>
 *
 * <p>All state lies in the ledger's batch, so it is committed together with the feed's cursor.
 */
package dev.likewise.cli.consumer.notify;
