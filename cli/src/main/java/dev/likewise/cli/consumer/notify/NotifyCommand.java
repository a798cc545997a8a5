package dev.likewise.cli.consumer.notify;

import dev.likewise.cli.base.DurationConverter.LongPeriod;
import dev.likewise.cli.consumer.ConsumerCommand;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.shell.Failure;
import dev.likewise.common.Units;
import dev.likewise.notifications.NotificationRules;
import dev.likewise.notifications.OptOuts;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise notify}. */
@Command(
        name = "notify",
        description = "Notifies users of new likes, comments, replies and followers, by webhook. Each notification is"
                + " updated as more arrive. Needs the scope events:everything.",
        footer = {
            "",
            "The command runs until Ctrl-C. Run one for the whole cluster. Changes"
                    + " from before its first start make no messages. After a restart with the same --data, no"
                    + " message is lost. A webhook may get one twice, with the same webhook-id.",
            "",
            "Examples:",
            "  likewise notify --data notify --webhook https://app.example/hook --secret-file hook.secret"
        })
public final class NotifyCommand extends ConsumerCommand {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int LIMIT_MAX = 1_000;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description =
                    "The directory for its copy of the likes, follows and comment statuses, and for undelivered messages.")
    Path data;

    @Mixin
    WebhookOptions webhook;

    @Option(
            names = "--off-file",
            paramLabel = "FILE",
            description = "A file with the recipients' opt-outs. Reloaded when it changes.")
    Path offFile;

    @Option(
            names = "--hold",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "How long a like, comment or follow waits, so that its removal can cancel it (default: 10s).")
    Duration hold;

    @Option(
            names = "--update-after",
            paramLabel = "TIME",
            defaultValue = "1m",
            description = "The pause before a message's first update. It doubles, up to an hour (default: 1m).")
    Duration updateAfter;

    @Option(
            names = "--age-max",
            paramLabel = "TIME",
            defaultValue = "24h",
            converter = LongPeriod.class,
            description = "Do not notify of anything that is older than this (default: 24h).")
    Duration ageMax;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "The maximum number of messages and updates per recipient and hour (default: 20).")
    int limit;

    @Option(
            names = "--sums-above",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Send only totals of likes and followers to a recipient with more activities per minute than"
                    + " this (default: 1000).")
    int sumsAbove;

    @Option(
            names = "--first-milestone",
            paramLabel = "N",
            defaultValue = "1000",
            description = "A post's first milestone. Each further one is ten times higher (default: 1000).")
    int firstMilestone;

    @Option(
            names = "--outbox-max",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Pause reading changes while this many messages are undelivered (default: 1000000).")
    int outboxMax;

    @Override
    protected void consume(Follower follower, MeterRegistry meters) {
        NotificationRules.Policy policy = policy();
        Supplier<OptOuts> off = switchedOff(meters);
        Clock clock = Clock.systemUTC();
        try (Channel channel = webhook.open(trust(), shell.environment(), clock, Channel.INITIAL_BACKOFF)) {
            Outbox outbox = new Outbox(channel, outboxMax, clock, meters);
            try (Notifier notifier = new Notifier(data, policy, off, outbox, feedStatus(follower), clock, meters)) {
                follower.run(notifier);
                // Commit the latest successes, so that the next start does not redeliver them.
                notifier.idle();
            }
        }
    }

    private NotificationRules.Policy policy() {
        checkRange("--hold", hold, Duration.ZERO, Duration.ofHours(1), "at most 1h");
        checkRange(
                "--update-after", updateAfter, Duration.ofMillis(1), NotificationRules.UPDATE_PAUSE_MAX, "1ms to 1h");
        checkRange("--age-max", ageMax, Duration.ofMinutes(1), Duration.ofDays(7), "1m to 168h");
        checkRange("--limit", limit, 2, LIMIT_MAX, "2 to " + LIMIT_MAX);
        checkRange("--sums-above", sumsAbove, 1, Integer.MAX_VALUE, "at least 1");
        checkRange("--first-milestone", firstMilestone, 2, Integer.MAX_VALUE, "at least 2");
        checkRange("--outbox-max", outboxMax, 1, Integer.MAX_VALUE, "at least 1");
        return new NotificationRules.Policy(hold, updateAfter, ageMax, limit, sumsAbove, firstMilestone);
    }

    private static <T extends Comparable<T>> void checkRange(String option, T value, T least, T most, String expected) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            Object shown = value instanceof Duration time ? Units.DURATION.format(time.toMillis()) : value;
            throw Failure.usage(option + ": " + shown + " (expected: " + expected + ")");
        }
    }

    private Supplier<OptOuts> switchedOff(MeterRegistry meters) {
        Optional<OptOuts.File> file = Optional.ofNullable(offFile).map(NotifyCommand::openOffFile);
        Gauge.builder(
                        "likewise.notify.off.file.unusable",
                        () -> file.filter(OptOuts.File::isUnusable).isPresent() ? 1 : 0)
                .description("1 while the off-file cannot be read")
                .register(meters);
        return () -> file.map(OptOuts.File::current).orElse(OptOuts.NOTHING);
    }

    private static OptOuts.File openOffFile(Path path) {
        Function<IOException, String> message =
                e -> "--off-file: cannot use " + path + " (" + Failure.fileReason(e) + ")";
        try {
            return new OptOuts.File(path, message);
        } catch (IOException e) {
            throw Failure.usage(message.apply(e), e);
        }
    }

    private Notifier.FeedStatus feedStatus(Follower follower) {
        return new Notifier.FeedStatus() {
            @Override
            public boolean isCaughtUp() {
                // A stop may have left the last page unread.
                return follower.isCaughtUp() && !follower.isStopped();
            }

            @Override
            public boolean pause() {
                shell.time().pause(PAUSE);
                return !follower.isStopped();
            }
        };
    }
}
