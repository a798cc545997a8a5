package dev.likewise.notifications;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.notifications.Notification.MessageType;
import dev.likewise.notifications.Row.Message;
import dev.likewise.notifications.Row.Milestone;
import dev.likewise.notifications.Row.Recipient;
import dev.likewise.notifications.Row.Tracked;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides who gets which message, and when. An instance serves one batch at one point in time. It only modifies rows
 * and reports its decisions, so a batch that is not committed has no effect.
 *
 * <p>An {@link Activity} is first held, and then joins either the open message of its target or the recipient's summary. A message
 * that has changed waits for its next revision.
 */
public final class NotificationRules {
    /** The relations that the rules look up in the store. */
    public static final Set<Relation> SETTINGS = Set.of(Relation.BLOCKS, Relation.RESTRICTS, Relation.HIDES_COUNTS);

    public static final Duration MESSAGE_LIFETIME = Duration.ofHours(24);
    public static final Duration UPDATE_PAUSE_MAX = Duration.ofHours(1);
    public static final Duration SUMS_DURATION = Duration.ofMinutes(10);
    /** How long after its date a comment can be approved and still notify. Hosts forget its recipients a day later. */
    public static final Duration APPROVAL_MAX = Duration.ofDays(7);

    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
    /** More than are shown, so that names are left after some retractions. */
    private static final int ENTRIES_KEPT = 10;
    /** For comments, the entries also tell how many distinct users have written them. */
    private static final int COMMENT_ENTRIES_KEPT = 100;

    /**
     * The operator's settings.
     *
     * @param updateAfter the delay after the first revision; each further delay is twice as long
     * @param ageMax older activities produce no notification
     */
    public record Policy(
            Duration hold,
            Duration updateAfter,
            Duration ageMax,
            int messagesPerHour,
            int sumsAbovePerMinute,
            long firstMilestone) {
        /** Returns the highest milestone up to a count, or 0 if there is none. */
        public long milestoneAt(long count) {
            long reached = 0;
            for (long next = firstMilestone; next <= count; next *= 10) {
                reached = next;
            }
            return reached;
        }
    }

    /** What became of an activity. Each new visible one has exactly one outcome. */
    public enum Outcome {
        JOINED,
        SUMMED,
        CANCELED,
        REPEATED,
        OWN,
        NO_AUTHOR,
        OLD,
        BLOCKED,
        SWITCHED_OFF
    }

    private final Policy policy;
    private final OptOuts off;
    private final NotificationStore store;
    private final Rows rows;
    private final long now;
    private final Consumer<Notification> out;
    private final Consumer<Outcome> outcomes;

    /** @param timersFromMillis the result of the previous {@link #finish}, or 0 */
    public NotificationRules(
            Policy policy,
            OptOuts off,
            NotificationStore store,
            long timersFromMillis,
            long nowMillis,
            Consumer<Notification> out,
            Consumer<Outcome> outcomes) {
        this.policy = policy;
        this.off = off;
        this.store = store;
        this.rows = new Rows(store, timersFromMillis);
        this.now = nowMillis;
        this.out = out;
        this.outcomes = outcomes;
    }

    /** Returns a random id of the store, with which the ids of its messages begin. */
    private String source() {
        Row.NotifierState own = rows.notifierState();
        if (own.source.isEmpty()) {
            own.source = HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        }
        return own.source;
    }

    /**
     * Enables notifications for the activities from a date on. Only the first call for a store has an effect.
     *
     * @param fromMillis in milliseconds since the Unix epoch, like all times here
     */
    public void start(long fromMillis) {
        Row.NotifierState own = rows.notifierState();
        if (own.startMillis == Long.MAX_VALUE) {
            own.startMillis = fromMillis;
        }
    }

    /** Handles one of the results of {@link Activity#between}. */
    public void apply(Activity activity) {
        boolean isVisible = activity.state() == Activity.State.VISIBLE;
        if (activity.state() == Activity.State.GONE) {
            rows.findTracked(activity).forEach(this::remove);
        } else if (activity.recipient().isEmpty() || activity.actor().isEmpty()) {
            reportIf(isVisible, Outcome.NO_AUTHOR);
        } else if (activity.recipient().equals(activity.actor())) {
            reportIf(isVisible, Outcome.OWN);
        } else {
            Tracked row = rows.tracked(activity);
            if (row.activity == null && !isRecent(activity.sinceMillis())) {
                reportIf(isVisible, Outcome.OLD);
                rows.delete(row);
            } else if (isVisible) {
                // It returns to the message that it was in, even if the recipient's role has changed since.
                row.activity = row.messageId.isEmpty() ? activity : row.activity;
                row.state = Tracked.State.HELD;
                row.dueMillis = now + policy.hold().toMillis();
            } else if (row.activity == null) {
                // This row lets the comment notify even if it is no longer recent when it is approved.
                row.activity = activity;
                row.dueMillis = activity.sinceMillis() + APPROVAL_MAX.toMillis();
            }
        }
    }

    /**
     * Handles a change of a user's ban. While it is in effect, none of the user's activities notifies, even one that
     * was written before it, or in a region that it had not reached.
     *
     * @param value the ban as in the change feed, or empty if it was lifted
     */
    public void banChanged(String user, Optional<String> value) {
        Row.Ban ban = rows.ban(user);
        if (value.isPresent()) {
            ban.dueMillis = Rows.endOfBan(value.get());
        } else {
            rows.delete(ban);
        }
    }

    private void reportIf(boolean isVisible, Outcome outcome) {
        if (isVisible) {
            outcomes.accept(outcome);
        }
    }

    private boolean isRecent(long sinceMillis) {
        return sinceMillis
                >= Math.max(
                        rows.notifierState().startMillis, now - policy.ageMax().toMillis());
    }

    /**
     * Processes the timers that are due, earliest first.
     *
     * @param limit the approximate maximum number of timers
     * @param mayContinue is checked before each timer, which produces at most one notification
     */
    public void processDue(int limit, BooleanSupplier mayContinue) {
        rows.processDue(now, limit, mayContinue, this::due);
    }

    /** Writes all changes to the store, and returns the {@code timersFromMillis} for the next instance. */
    public long finish() {
        return rows.store();
    }

    private void due(Row row) {
        if (row instanceof Tracked tracked) {
            if (tracked.state == Tracked.State.HELD) {
                release(tracked);
            } else {
                rows.delete(tracked);
            }
        } else if (row instanceof Message message) {
            if (message.isWaiting) {
                send(message);
            } else {
                rows.delete(message);
            }
        } else if (row instanceof Milestone milestone) {
            announce(milestone);
        } else if (row instanceof Recipient recipient) {
            expire(recipient);
        } else if (row instanceof Row.Ban) {
            rows.delete(row);
        }
    }

    private void remove(Tracked row) {
        Message message = row.state == Tracked.State.COUNTED ? messageOf(row) : null;
        if (row.state == Tracked.State.HELD) {
            outcomes.accept(Outcome.CANCELED);
        } else if (message != null) {
            message.counts.merge(row.activity.type(), -1L, Long::sum);
            message.entries.remove(row.entry());
            if (row.joinedAfterRevision == message.revision) {
                // The recipient has never seen this activity, so it may notify again.
                message.unsent.merge(row.activity.type(), -1L, Long::sum);
                row.messageId = "";
            }
            changed(message);
        }
        retract(row);
    }

    /** Removes an activity from consideration. It is remembered only if the recipient has seen it. */
    private void retract(Tracked row) {
        if (row.messageId.isEmpty()) {
            rows.delete(row);
        } else {
            row.state = Tracked.State.INACTIVE;
            row.dueMillis = row.expiresAtMillis;
        }
    }

    /** Called when an activity's hold time has elapsed. */
    private void release(Tracked row) {
        Activity activity = row.activity;
        MessageType type = activity.type();
        boolean isOff = off.has(activity.recipient(), type, activity.post());
        if (isOff
                || isHidden(activity.actor(), activity.recipient(), activity.postAuthor())
                || isThreadHidden(activity)) {
            outcomes.accept(isOff ? Outcome.SWITCHED_OFF : Outcome.BLOCKED);
            retract(row);
            return;
        }
        Message message;
        if (row.messageId.isEmpty()) {
            message = messageFor(activity);
            message.unsent.merge(type, 1L, Long::sum);
            row.messageId = message.id;
            row.isInSum = message.type == MessageType.SUM;
            row.joinedAfterRevision = message.revision;
            // A comment that is hidden and shown again keeps its date, so it is remembered while that is recent.
            long recentUntil =
                    type.isComment() ? activity.sinceMillis() + policy.ageMax().toMillis() : 0;
            row.expiresAtMillis = Math.max(now + MESSAGE_LIFETIME.toMillis(), recentUntil);
            outcomes.accept(row.isInSum ? Outcome.SUMMED : Outcome.JOINED);
        } else {
            message = messageOf(row);
            outcomes.accept(Outcome.REPEATED);
        }
        row.state = Tracked.State.COUNTED;
        row.dueMillis = row.expiresAtMillis;
        if (message != null) {
            message.counts.merge(type, 1L, Long::sum);
            if (!Ids.isVisitor(activity.actor())) {
                message.entries.add(0, row.entry());
                message.entries.sort(
                        Comparator.comparingLong(Message.Entry::order).reversed());
                if (message.entries.size() > (message.type.isComment() ? COMMENT_ENTRIES_KEPT : ENTRIES_KEPT)) {
                    message.entries.remove(message.entries.size() - 1);
                }
            }
            changed(message);
        }
    }

    /** The message that an activity has joined; null if it is closed. */
    private Message messageOf(Tracked row) {
        Activity activity = row.activity;
        Message message = row.isInSum
                ? rows.findMessage(activity.recipient(), MessageType.SUM, "")
                : rows.findMessage(activity.recipient(), activity.type(), activity.target());
        return message != null && message.id.equals(row.messageId) ? message : null;
    }

    /** Returns the message for a new activity: that of its target, or the summary if the recipient is over the limits. */
    private Message messageFor(Activity activity) {
        Recipient recipient = recipient(activity.recipient());
        if (now - recipient.minuteBeganMillis >= MINUTE_MILLIS) {
            recipient.minuteBeganMillis = now;
            recipient.activitiesInMinute = 0;
        }
        recipient.activitiesInMinute++;
        if (recipient.activitiesInMinute > policy.sumsAbovePerMinute()) {
            recipient.sumsUntilMillis = now + SUMS_DURATION.toMillis();
        }
        Message open = rows.findMessage(activity.recipient(), activity.type(), activity.target());
        // A message that is already waiting has its slot within the limit. The last slot is reserved for the summary.
        boolean hasSlot = (open != null && open.isWaiting)
                || recipient.sentAtMillis.size() + recipient.waitingMessages < policy.messagesPerHour() - 1;
        // A summary cannot link to a comment, so some messages about comments wait for a later slot instead.
        boolean isSeparate = activity.type().isComment()
                ? hasSlot || recipient.waitingCommentMessages < policy.messagesPerHour() / 2
                : hasSlot && now >= recipient.sumsUntilMillis;
        Message message;
        if (isSeparate) {
            message = rows.message(activity.recipient(), activity.type(), activity.target());
            message.post = activity.post();
            message.postAuthor = activity.postAuthor();
        } else {
            message = rows.message(activity.recipient(), MessageType.SUM, "");
        }
        if (message.id.isEmpty()) {
            message.id = newId();
            message.closeAtMillis = now + MESSAGE_LIFETIME.toMillis();
        }
        return message;
    }

    private void changed(Message message) {
        if (!message.isWaiting) {
            setWaiting(message, true);
            message.dueMillis = Math.max(now, message.nextRevisionAtMillis);
        }
    }

    private void setWaiting(Message message, boolean isWaiting) {
        Recipient recipient = recipient(message.recipient);
        int change = isWaiting ? 1 : -1;
        message.isWaiting = isWaiting;
        recipient.waitingMessages += change;
        recipient.waitingCommentMessages += message.type.isComment() ? change : 0;
    }

    private void send(Message message) {
        Recipient recipient = recipient(message.recipient);
        Notification next = nextRevision(message);
        boolean hasNewContent =
                !next.quiet() || (message.revision > 0 && !next.content().equals(message.sentContent));
        if (hasNewContent && !message.counts.keySet().stream().allMatch(type -> isOff(message, type))) {
            // First come, first served, so that no message waits forever.
            if (!recipient.queue.contains(message.id)) {
                recipient.queue.add(message.id);
            }
            List<Long> sent = recipient.sentAtMillis;
            int ahead = recipient.queue.indexOf(message.id);
            if (now - recipient.summedAtMillis >= HOUR_MILLIS) {
                // The last slot is still reserved for the summary.
                ahead = message.type == MessageType.SUM ? 0 : ahead + 1;
            }
            if (sent.size() + ahead >= policy.messagesPerHour()) {
                message.dueMillis = sent.isEmpty() ? now + MINUTE_MILLIS : sent.get(0) + HOUR_MILLIS;
                return;
            }
            out.accept(next);
            sent.add(now);
            recipient.summedAtMillis = message.type == MessageType.SUM ? now : recipient.summedAtMillis;
            message.revision = next.revision();
            message.sentContent = next.content();
            message.unsent.clear();
            long pause = policy.updateAfter().toMillis() << Math.min(message.revision - 1, 30);
            message.nextRevisionAtMillis = now + Math.min(pause, UPDATE_PAUSE_MAX.toMillis());
        }
        recipient.queue.remove(message.id);
        setWaiting(message, false);
        message.dueMillis = message.closeAtMillis;
    }

    /** Leaves out the activities that a block, a ban or an opt-out has excluded since they joined the message. */
    private Notification nextRevision(Message message) {
        Map<MessageType, Long> counts = new TreeMap<>(message.counts);
        Map<MessageType, Long> unsent = new TreeMap<>(message.unsent);
        List<Message.Entry> entries = new ArrayList<>();
        for (Message.Entry entry : message.entries) {
            if (isHidden(entry.actor(), message.recipient, message.postAuthor)) {
                counts.merge(entry.type(), -1L, Long::sum);
                unsent.merge(entry.type(), entry.joinedAfterRevision() == message.revision ? -1L : 0L, Long::sum);
            } else {
                entries.add(entry);
            }
        }
        counts.keySet().removeIf(type -> isOff(message, type));
        boolean isQuiet = counts.keySet().stream().noneMatch(type -> unsent.getOrDefault(type, 0L) > 0);
        return Notification.next(
                message, Instant.ofEpochMilli(now), counts, entries, isQuiet, !hidesCounts(message.recipient));
    }

    private boolean isOff(Message message, MessageType type) {
        return off.has(message.recipient, type, message.post);
    }

    private Recipient recipient(String author) {
        Recipient recipient = rows.recipient(author);
        recipient.sentAtMillis.removeIf(time -> time <= now - HOUR_MILLIS);
        if (recipient.dueMillis == Row.NEVER) {
            recipient.dueMillis = now + HOUR_MILLIS;
        }
        return recipient;
    }

    private void expire(Recipient recipient) {
        boolean isInUse = recipient.waitingMessages > 0
                || now < recipient.sumsUntilMillis
                || now - recipient.minuteBeganMillis < MINUTE_MILLIS
                || recipient.sentAtMillis.stream().anyMatch(time -> time > now - HOUR_MILLIS);
        if (isInUse) {
            recipient.dueMillis = now + HOUR_MILLIS;
        } else {
            rows.delete(recipient);
        }
    }

    /**
     * Handles a change of a post's count, and holds a milestone that a new like has reached. Old likes and base counts
     * pass a milestone silently.
     *
     * @param sinceMillis the date of the like that has changed the count; 0 for a base count
     */
    public void countChanged(String post, String author, long before, long count, long sinceMillis) {
        long reached = policy.milestoneAt(count);
        if (count == 0) {
            // The post may have been erased, in which case its ID must not remain.
            rows.delete(rows.milestone(post));
        } else if (reached > policy.milestoneAt(before)) {
            Milestone milestone = rows.milestone(post);
            if (isRecent(sinceMillis) && !author.isEmpty()) {
                milestone.author = author;
                milestone.dueMillis = now + policy.hold().toMillis();
            } else {
                milestone.passed = Math.max(milestone.passed, reached);
            }
        }
    }

    private void announce(Milestone milestone) {
        long reached = policy.milestoneAt(store.count(milestone.post));
        if (reached > milestone.passed) {
            milestone.passed = reached;
            if (!off.has(milestone.author, MessageType.MILESTONE, milestone.post) && !hidesCounts(milestone.author)) {
                out.accept(Notification.milestone(
                        newId(), Instant.ofEpochMilli(now), milestone.author, milestone.post, reached));
            }
        }
        milestone.author = "";
        milestone.dueMillis = Row.NEVER;
    }

    private String newId() {
        return source() + "-" + Long.toString(rows.notifierState().nextNumber(now), Character.MAX_RADIX);
    }

    /**
     * A banned user is hidden from everybody, and one whom a post's author has blocked from everybody under it (ADR
     * 0053).
     */
    private boolean isHidden(String actor, String recipient, String postAuthor) {
        return rows.isBanned(actor, now)
                || isListed(Relation.BLOCKS, recipient, actor)
                || isListed(Relation.RESTRICTS, recipient, actor)
                || (!postAuthor.isEmpty()
                        && !postAuthor.equals(recipient)
                        && isListed(Relation.BLOCKS, postAuthor, actor));
    }

    /** A block hides a user's comment together with everybody's replies to it. */
    private boolean isThreadHidden(Activity reply) {
        return !reply.threadAuthor().isEmpty()
                && !reply.threadAuthor().equals(reply.recipient())
                && Stream.of(reply.recipient(), reply.postAuthor())
                        .anyMatch(user -> !user.isEmpty() && isListed(Relation.BLOCKS, user, reply.threadAuthor()));
    }

    private boolean isListed(Relation list, String owner, String user) {
        return store.isSet(new RegisterKey(new Subject(list, owner), user));
    }

    private boolean hidesCounts(String user) {
        return store.isSet(RegisterKey.hideAllCounts(user));
    }
}
