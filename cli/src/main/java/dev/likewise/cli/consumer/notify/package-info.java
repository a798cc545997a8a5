/**
 * {@code likewise notify}: aggregates likes into a few messages for the authors of posts
 * (docs/how-to/integrate/webhooks.md).
 *
 * <pre>
 * MaterializedView -> Notifier -> NotificationRules -> Outbox -> Webhook
 * </pre>
 *
 * <p>All state is written to the view's batch, so it is committed atomically with the feed cursor.
 */
package dev.likewise.cli.consumer.notify;
