package dev.likewise.notifications;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.notifications.Row.Like;
import dev.likewise.notifications.Row.Message;
import dev.likewise.notifications.Row.Milestone;
import dev.likewise.notifications.Row.Recipient;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decides who gets which message, and when. An instance serves one batch at one point in time. It only modifies rows
 * and reports its decisions, so a batch that is not committed has no effect.
 *
 * <p>A like is first held, and then joins either the open message of its post or the recipient's summary. A message
 * that has changed waits for its next revision.
 */
public final class NotificationRules {
    /** The relations that the rules look up in the store. */
    public static final Set<Relation> SETTINGS = Set.of(Relation.BLOCKS, Relation.RESTRICTS, Relation.HIDES_COUNTS);

    public static final Duration MESSAGE_LIFETIME = Duration.ofHours(24);
    public static final Duration UPDATE_PAUSE_MAX = Duration.ofHours(1);
    public static final Duration SUMS_DURATION = Duration.ofMinutes(10);

    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
    private static final int NAMES_SHOWN = 3;
    /** More than are shown, so that names are left after some unlikes. */
    private static final int NAMES_KEPT = 10;

    /**
     * The operator's settings.
     *
     * @param updateAfter the delay after the first revision; each further delay is twice as long
     * @param ageMax older likes produce no notification
     */
    public record Policy(
            Duration hold,
            Duration updateAfter,
            Duration ageMax,
            int messagesPerHour,
            int sumsAboveLikesPerMinute,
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

    /** What became of a like. Each new like has exactly one outcome. */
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
     * Enables notifications for the likes from a date on. Only the first call for a store has an effect.
     *
     * @param fromMillis in milliseconds since the Unix epoch, like all times here
     */
    public void start(long fromMillis) {
        Row.NotifierState own = rows.notifierState();
        if (own.startMillis == Long.MAX_VALUE) {
            own.startMillis = fromMillis;
        }
    }

    /**
     * Handles a like that was added or removed.
     *
     * @param author the post's author; empty if unknown
     * @param sinceMillis the like's date. Its version would not do, because an import gives an old like a new one.
     */
    public void likeChanged(String post, String user, String author, boolean isLiked, long sinceMillis) {
        if (!isLiked) {
            unliked(post, user);
        } else if (isRecent(sinceMillis)) {
            liked(post, user, author);
        } else {
            outcomes.accept(Outcome.OLD);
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
        if (row instanceof Like like) {
            if (like.state == Like.State.HELD) {
                release(like);
            } else {
                rows.delete(like);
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
        }
    }

    private void liked(String post, String user, String author) {
        if (author.isEmpty() || author.equals(user)) {
            outcomes.accept(author.isEmpty() ? Outcome.NO_AUTHOR : Outcome.OWN);
            return;
        }
        Like like = rows.like(post, user);
        if (!like.author.equals(author)) {
            // The post is new to this author, so an earlier message does not matter.
            like.messageId = "";
        }
        like.author = author;
        like.state = Like.State.HELD;
        like.dueMillis = now + policy.hold().toMillis();
    }

    private void unliked(String post, String user) {
        Like like = rows.like(post, user);
        if (like.author.isEmpty()) {
            rows.delete(like);
        } else if (like.state == Like.State.HELD) {
            outcomes.accept(Outcome.CANCELED);
            retract(like);
        } else if (like.state == Like.State.COUNTED) {
            Message message = messageOf(like);
            if (message != null) {
                message.likes--;
                message.names.remove(user);
                if (like.joinedAfterRevision == message.revision) {
                    // The recipient has never seen this like, so it may notify again.
                    message.unsentLikers--;
                    like.messageId = "";
                }
                changed(message);
            }
            retract(like);
        }
    }

    /** Removes a like from consideration. It is remembered only if the recipient has seen it. */
    private void retract(Like like) {
        if (like.messageId.isEmpty()) {
            rows.delete(like);
        } else {
            like.state = Like.State.RETRACTED;
            like.dueMillis = like.expiresAtMillis;
        }
    }

    /** Called when a like's hold time has elapsed. */
    private void release(Like like) {
        boolean isOff = off.likes(like.author, like.post);
        if (isOff || blocks(like.author, like.user)) {
            outcomes.accept(isOff ? Outcome.SWITCHED_OFF : Outcome.BLOCKED);
            retract(like);
            return;
        }
        Message message;
        if (like.messageId.isEmpty()) {
            message = messageFor(like.author, like.post);
            message.unsentLikers++;
            like.messageId = message.id;
            like.isInSum = message.post.isEmpty();
            like.joinedAfterRevision = message.revision;
            like.expiresAtMillis = now + MESSAGE_LIFETIME.toMillis();
            outcomes.accept(like.isInSum ? Outcome.SUMMED : Outcome.JOINED);
        } else {
            message = messageOf(like);
            outcomes.accept(Outcome.REPEATED);
        }
        like.state = Like.State.COUNTED;
        like.dueMillis = like.expiresAtMillis;
        if (message != null) {
            message.likes++;
            if (!like.isInSum && !like.user.startsWith(Relation.VISITOR_PREFIX)) {
                message.names.add(0, like.user);
                if (message.names.size() > NAMES_KEPT) {
                    message.names.remove(NAMES_KEPT);
                }
            }
            changed(message);
        }
    }

    /** The message that a like has joined; null if it is closed. */
    private Message messageOf(Like like) {
        Message message = rows.findMessage(like.author, like.isInSum ? "" : like.post);
        return message != null && message.id.equals(like.messageId) ? message : null;
    }

    /** Returns the message for a new like: that of the post, or the summary if the author is over the limits. */
    private Message messageFor(String author, String post) {
        Recipient recipient = recipient(author);
        if (now - recipient.minuteBeganMillis >= MINUTE_MILLIS) {
            recipient.minuteBeganMillis = now;
            recipient.likesInMinute = 0;
        }
        recipient.likesInMinute++;
        if (recipient.likesInMinute > policy.sumsAboveLikesPerMinute()) {
            recipient.sumsUntilMillis = now + SUMS_DURATION.toMillis();
        }
        Message open = rows.findMessage(author, post);
        // A message that is already waiting has its slot within the limit. The last slot is reserved for the summary.
        boolean hasSlot = (open != null && open.isWaiting)
                || recipient.sentAtMillis.size() + recipient.waitingMessages < policy.messagesPerHour() - 1;
        Message message = rows.message(author, hasSlot && now >= recipient.sumsUntilMillis ? post : "");
        if (message.id.isEmpty()) {
            message.id = newId();
            message.closeAtMillis = now + MESSAGE_LIFETIME.toMillis();
        }
        return message;
    }

    private void changed(Message message) {
        if (!message.isWaiting) {
            message.isWaiting = true;
            message.dueMillis = Math.max(now, message.nextRevisionAtMillis);
            recipient(message.recipient).waitingMessages++;
        }
    }

    private void send(Message message) {
        Recipient recipient = recipient(message.recipient);
        List<String> names = message.names.stream()
                .filter(name -> !blocks(message.recipient, name))
                .limit(NAMES_SHOWN)
                .toList();
        Notification next =
                Notification.next(message, Instant.ofEpochMilli(now), names, !hidesCounts(message.recipient));
        boolean hasNewContent = message.unsentLikers > 0
                || (message.revision > 0 && !next.content().equals(message.sentContent));
        if (hasNewContent && !off.likes(message.recipient, message.post)) {
            if (recipient.sentAtMillis.size() >= policy.messagesPerHour()) {
                message.dueMillis = recipient.sentAtMillis.get(0) + HOUR_MILLIS;
                return;
            }
            out.accept(next);
            recipient.sentAtMillis.add(now);
            message.revision = next.revision();
            message.sentContent = next.content();
            message.unsentLikers = 0;
            long pause = policy.updateAfter().toMillis() << Math.min(message.revision - 1, 30);
            message.nextRevisionAtMillis = now + Math.min(pause, UPDATE_PAUSE_MAX.toMillis());
        }
        message.isWaiting = false;
        message.dueMillis = message.closeAtMillis;
        recipient.waitingMessages--;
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
            if (!off.milestones(milestone.author, milestone.post) && !hidesCounts(milestone.author)) {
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

    private boolean blocks(String author, String user) {
        return store.isSet(new RegisterKey(new Subject(Relation.BLOCKS, author), user))
                || store.isSet(new RegisterKey(new Subject(Relation.RESTRICTS, author), user));
    }

    private boolean hidesCounts(String user) {
        return store.isSet(RegisterKey.hideAllCounts(user));
    }
}
