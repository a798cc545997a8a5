package dev.likewise.cli.consumer.notify;

import dev.likewise.cli.consumer.ConsumerCommand;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.consumer.kafka.KafkaOptions;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import dev.likewise.node.config.Units;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code likewise notify}. */
@Command(
        name = "notify",
        description = "Tells authors of new likes, by webhook or Kafka: one message for a post, which it updates.",
        footer = {
            "",
            "The command runs until Ctrl-C, and needs the scope events:everything. Run one for the whole cluster. Likes"
                    + " from before its first start make no messages. After a restart with the same --data, no"
                    + " message is lost. A webhook may get one twice, with the same webhook-id.",
            "",
            "Examples:",
            "  likewise notify --data notify --webhook https://app.example/hook --secret-file hook.secret",
            "  likewise notify --data notify --bootstrap kafka:9092 --off-file off.tsv --hold 30s"
        })
public final class NotifyCommand extends ConsumerCommand {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int LIMIT_MAX = 1_000;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The directory for its copy of the likes, and for messages that wait.")
    Path data;

    @Mixin
    WebhookOptions webhook;

    @Mixin
    KafkaOptions kafka = new KafkaOptions();

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            defaultValue = "likes.notifications",
            description = "Kafka's topic for the messages. It must exist (default: likes.notifications).")
    String topic;

    @Option(
            names = "--off-file",
            paramLabel = "FILE",
            description = "A file with what recipients have switched off. It is read again when it changes.")
    Path offFile;

    @Option(
            names = "--hold",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "How long a like waits, so that an unlike can cancel it (default: 10s).")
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
            description = "A like that is older when it is read makes no message (default: 24h).")
    Duration ageMax;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "The most messages and updates for one recipient in an hour (default: 20).")
    int limit;

    @Option(
            names = "--sums-above",
            paramLabel = "N",
            defaultValue = "1000",
            description = "A recipient with more likes in a minute gets only sums (default: 1000).")
    int sumsAbove;

    @Option(
            names = "--first-milestone",
            paramLabel = "N",
            defaultValue = "1000",
            description = "A post's first milestone. Each next one is ten times as high (default: 1000).")
    int firstMilestone;

    @Option(
            names = "--outbox-max",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "With this many messages not delivered, no more likes are read (default: 1000000).")
    int outboxMax;

    public NotifyCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected void consume(Follower follower, MeterRegistry meters) {
        Rules.Policy policy = policy();
        Supplier<SwitchedOff> off = switchedOff(meters);
        Clock clock = Clock.systemUTC();
        List<Way> ways = new ArrayList<>();
        try {
            open(ways, clock);
            List<Outbox> outboxes = ways.stream()
                    .map(way -> new Outbox(way, outboxMax, clock, meters))
                    .toList();
            try (Notifier notifier = new Notifier(data, policy, off, outboxes, reading(follower), clock, meters)) {
                follower.run(notifier);
                // Stores the last successes, so that the next start does not deliver these again.
                notifier.idle();
            }
        } finally {
            ways.forEach(Way::close);
        }
    }

    private Rules.Policy policy() {
        checkRange("--hold", hold, Duration.ZERO, Duration.ofHours(1), "at most 1h");
        checkRange("--update-after", updateAfter, Duration.ofMillis(1), Rules.UPDATE_PAUSE_MAX, "1ms to 1h");
        checkRange("--age-max", ageMax, Duration.ofMinutes(1), Duration.ofDays(7), "1m to 168h");
        checkRange("--limit", limit, 2, LIMIT_MAX, "2 to " + LIMIT_MAX);
        checkRange("--sums-above", sumsAbove, 1, Integer.MAX_VALUE, "at least 1");
        checkRange("--first-milestone", firstMilestone, 2, Integer.MAX_VALUE, "at least 2");
        checkRange("--outbox-max", outboxMax, 1, Integer.MAX_VALUE, "at least 1");
        return new Rules.Policy(hold, updateAfter, ageMax, limit, sumsAbove, firstMilestone);
    }

    private static <T extends Comparable<T>> void checkRange(String option, T value, T least, T most, String expected) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            Object shown = value instanceof Duration time ? Units.DURATION.format(time.toMillis()) : value;
            throw Failure.usage(option + ": " + shown + " (expected: " + expected + ")");
        }
    }

    private Supplier<SwitchedOff> switchedOff(MeterRegistry meters) {
        Optional<SwitchedOff.File> file = Optional.ofNullable(offFile).map(SwitchedOff.File::new);
        Gauge.builder(
                        "likewise.notify.off.file.unusable",
                        () -> file.filter(SwitchedOff.File::isUnusable).isPresent() ? 1 : 0)
                .description("1 while the off-file cannot be read")
                .register(meters);
        return () -> file.map(SwitchedOff.File::current).orElse(SwitchedOff.NOTHING);
    }

    private void open(List<Way> ways, Clock clock) {
        rejectUnless(
                webhook.isGiven(),
                "without --webhook",
                "--webhook-header",
                "--webhook-headers-file",
                "--webhook-basic-auth-file");
        rejectUnless(kafka.isGiven(), "without --bootstrap", "--topic");
        if (webhook.isGiven()) {
            ways.add(webhook.open(trust(), shell.environment(), clock, Way.FIRST_PAUSE));
        }
        if (kafka.isGiven()) {
            ways.add(new KafkaTopic(kafka.settings(trust()), topic));
        }
        if (ways.isEmpty()) {
            throw Failure.usage("messages have no way out: give --webhook, --bootstrap, or both");
        }
    }

    private Notifier.Reading reading(Follower follower) {
        return new Notifier.Reading() {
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
