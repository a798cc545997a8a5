package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.proto.CountLaneFrame;
import dev.likewise.replication.proto.DeltasFrame;
import dev.likewise.replication.proto.DigestFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Frames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the commands of a replica transcript; see {@code transcripts/README.md}. */
final class TranscriptRunner implements TestCluster.Listener {
    private final Supplier<Rules> rules;
    private final TestCluster cluster = new TestCluster(this);
    private final Map<String, Consumer<CommandLine>> commands = new HashMap<>();
    private final Map<ReplicaId, MemoryNodeStore> copies = new HashMap<>();
    private List<String> output = new ArrayList<>();
    private boolean quiet;

    TranscriptRunner(Supplier<Rules> rules) {
        this.rules = rules;
        commands.put("cluster", this::start);
        commands.put("like", words -> tap(words, true));
        commands.put("unlike", words -> tap(words, false));
        commands.put("partition", words -> cluster.partition(words.replica(1), words.replica(2)));
        commands.put("heal", words -> cluster.link(words.replica(1), words.replica(2)));
        commands.put("deliver", words -> cluster.deliverAll());
        commands.put("converge", this::converge);
        commands.put("pass", words -> cluster.pass(words.number(1)));
        commands.put(
                "next",
                words -> cluster.take(words.replica(1), words.replica(2)).ifPresent(cluster::deliver));
        commands.put("lose", this::lose);
        commands.put("late", this::late);
        commands.put("restart", words -> cluster.restart(words.replica(1), cluster.get(words.replica(1))::restart));
        commands.put(
                "copy",
                words -> copies.put(
                        words.replica(1), cluster.get(words.replica(1)).copy()));
        commands.put("restore", this::restore);
        commands.put("clock", words -> cluster.offsetClock(words.replica(1), 1_000 * words.number(2)));
        commands.put("counts", this::counts);
        commands.put("register", this::register);
        commands.put("vectors", words -> vectors());
        commands.put("forge", this::forge);
        commands.put("retire", this::retire);
        commands.put(
                "damage",
                words -> cluster.get(words.replica(1))
                        .draft()
                        .put(RegisterKey.like(words.get(2), words.get(3)), StoredRegister.NONE)
                        .commit());
    }

    /** The words of a command, and options of the form {@code name=value}. */
    private record CommandLine(List<String> words) {
        String get(int i) {
            return words.get(i);
        }

        ReplicaId replica(int i) {
            return TestReplica.id(words.get(i));
        }

        long number(int i) {
            return Long.parseLong(words.get(i));
        }

        long option(String name, long otherwise) {
            return words.stream()
                    .filter(word -> word.startsWith(name + "="))
                    .map(word -> Long.parseLong(word.substring(name.length() + 1)))
                    .findFirst()
                    .orElse(otherwise);
        }
    }

    List<String> execute(String command) {
        output = new ArrayList<>();
        CommandLine words = new CommandLine(List.of(command.split(" ", -1)));
        Consumer<CommandLine> known = commands.get(words.get(0));
        if (known == null) {
            throw new IllegalArgumentException(
                    "command: '" + command + "' (expected one of " + commands.keySet() + ")");
        }
        known.accept(words);
        return output;
    }

    private void start(CommandLine words) {
        ReplicaSettings standard = ReplicaSettings.STANDARD;
        ReplicaSettings settings = new ReplicaSettings(
                standard.maxClockDriftMicros(),
                (int) words.option("window", standard.windowBytes()),
                (int) words.option("pull", standard.pullBytes()),
                standard.relayGraceMillis(),
                standard.resendMillis(),
                (int) words.option("delta", standard.deltaBytes()));
        List<ReplicaId> ids = words.words().stream()
                .skip(1)
                .filter(word -> !word.contains("="))
                .map(TestReplica::id)
                .toList();
        ids.forEach(id -> cluster.add(new TestReplica(id, settings, rules.get())));
        for (int i = 0; i < ids.size(); i++) {
            for (int j = i + 1; j < ids.size(); j++) {
                cluster.link(ids.get(i), ids.get(j));
            }
        }
    }

    private void tap(CommandLine words, boolean present) {
        RegisterKey key = RegisterKey.like(words.get(2), words.get(3));
        long session = words.option("session", -1);
        Input.LocalWrite tap = new Input.LocalWrite(
                key,
                present,
                session < 0
                        ? HybridTimestamp.ZERO
                        : HybridTimestamp.ofMicros(TestCluster.START_MICROS + 1_000 * session),
                1_000 * words.option("age", 0));
        WriteResult result =
                cluster.step(words.replica(1), tap).replies().get(0).result();
        String kind = result.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        // The response comes before what was sent because of it.
        output.add(
                0,
                kind + ", " + describe(result.register()) + ", count "
                        + result.counterEntries().count());
    }

    private void converge(CommandLine words) {
        quiet = true;
        for (int i = 0; i < 10; i++) {
            cluster.deliverAll();
            cluster.pass(1_000);
        }
        cluster.deliverAll();
        quiet = false;
        cluster.assertAgreement();
        output.add("converged");
    }

    private void lose(CommandLine words) {
        output.add(cluster.take(words.replica(1), words.replica(2))
                .map(message -> "lost: " + describe(message))
                .orElse("nothing in flight"));
    }

    /** The next message of one direction comes after all others, and once more. */
    private void late(CommandLine words) {
        cluster.take(words.replica(1), words.replica(2)).ifPresent(message -> {
            cluster.deliverAll();
            cluster.deliver(message);
            cluster.deliver(message);
        });
    }

    private void restore(CommandLine words) {
        ReplicaId at = words.replica(1);
        cluster.restart(at, () -> cluster.get(at).restore(copies.get(at)));
    }

    private void counts(CommandLine words) {
        for (TestReplica replica : cluster.all()) {
            StringBuilder line = new StringBuilder(replica.id.region() + ": ");
            line.append(replica.shown(words.get(1)).count());
            append(line, replica.counterEntries(words.get(1)));
            PnVector ahead = replica.laneEntries().getOrDefault(Subject.post(words.get(1)), PnVector.EMPTY);
            append(ahead.isEmpty() ? line : line.append("  ahead"), ahead);
            output.add(line.toString());
        }
    }

    private static void append(StringBuilder line, PnVector entries) {
        entries.forEach((id, entry) -> line.append("  ")
                .append(id.region())
                .append(" +")
                .append(entry.positive())
                .append(" -")
                .append(entry.negative()));
    }

    private void register(CommandLine words) {
        RegisterKey key = RegisterKey.like(words.get(1), words.get(2));
        cluster.all().forEach(replica -> output.add(replica.id.region() + ": " + describe(replica.register(key))));
    }

    private void vectors() {
        cluster.all()
                .forEach(replica -> output.add(replica.id.region() + ": "
                        + describe(replica.reader().state().applied())));
    }

    /** Forges a delta with the content of the next one in flight, but a different chain. */
    private void forge(CommandLine words) {
        TestCluster.Message message =
                cluster.take(words.replica(1), words.replica(2)).orElseThrow();
        DeltasFrame deltas = message.frame().getDeltas();
        byte[] bytes = deltas.getDeltas(0).toByteArray();
        bytes[0] ^= 1;
        DeltasFrame forged =
                deltas.toBuilder().setDeltas(0, ByteString.copyFrom(bytes)).build();
        Frame frame = Frame.newBuilder().setDeltas(forged).build();
        cluster.step(
                words.replica(2),
                new Input.Received(
                        message.from(),
                        Frames.forShard(frame, message.from()).orElseThrow().message()));
    }

    /** One replica learns that another is retired. */
    private void retire(CommandLine words) {
        cluster.retire(words.replica(1), words.replica(2));
    }

    @Override
    public void sent(TestCluster.Message message) {
        if (!quiet) {
            output.add(describe(message));
        }
    }

    @Override
    public void fault(ReplicaId at, StepOutcome.ReplicaFault fault) {
        if (!quiet) {
            output.add(at.region() + ": fault " + fault.kind() + " of "
                    + fault.origin().region() + " from " + fault.from().region());
        }
    }

    private static String describe(TestCluster.Message message) {
        String way = message.from().region() + " -> " + message.to().region() + " ";
        Frame frame = message.frame();
        if (frame.hasDeltas()) {
            DeltasFrame deltas = frame.getDeltas();
            long last = deltas.getFirstSeq() + deltas.getDeltasCount() - 1;
            return way + "deltas " + region(deltas.getOrigin()) + " " + deltas.getFirstSeq() + " to " + last;
        }
        if (frame.hasAck()) {
            return way + "ack" + describe(Frames.vector(frame.getAck().getAppliedList()));
        }
        if (frame.hasPull()) {
            return way + "pull " + region(frame.getPull().getOrigin()) + " after "
                    + frame.getPull().getAfterSeq();
        }
        return way + describeOfSnapshots(frame);
    }

    private static String describeOfSnapshots(Frame frame) {
        return switch (frame.getKindCase()) {
            case TRIMMED ->
                "trimmed " + region(frame.getTrimmed().getOrigin()) + " to "
                        + frame.getTrimmed().getFirstSeq();
            case SNAPSHOT_PULL -> "snapshot pull " + frame.getSnapshotPull().getChunk();
            case SNAPSHOT_PART ->
                "snapshot part " + frame.getSnapshotPart().getChunk()
                        + (frame.getSnapshotPart().getLast() ? ", the last" : "");
            case SNAPSHOT_GONE -> "snapshot gone";
            case LANE -> describe(frame.getLane());
            case DIGEST -> describe(frame.getDigest());
            case DIGEST_ROWS ->
                "rows of bucket " + frame.getDigestRows().getBucket()
                        + (frame.getDigestRows().getLast() ? ", the last" : "");
            default -> frame.getKindCase().name().toLowerCase(Locale.ROOT);
        };
    }

    private static String describe(CountLaneFrame lane) {
        StringBuilder text = new StringBuilder("lane to ").append(lane.getSeq());
        for (int i = 0; i < lane.getSubjectIdsCount(); i++) {
            text.append("  ").append(lane.getSubjectIds(i));
            text.append(" +").append(lane.getPositives(i)).append(" -").append(lane.getNegatives(i));
        }
        return text.toString();
    }

    private static String describe(DigestFrame digest) {
        String what = switch (digest.getPhase()) {
            case REQUEST -> "requests a digest from";
            case ACCEPT -> "accepts with the cut";
            case HASHES -> "digest of";
            case COMPARED -> "has compared";
            default -> "digest aborted";
        };
        return what + describe(Frames.vector(digest.getAppliedList()));
    }

    private static String region(String replica) {
        return ReplicaId.parse(replica).region();
    }

    private static String describe(VersionVector vector) {
        StringBuilder text = new StringBuilder();
        vector.asMap()
                .forEach((origin, position) ->
                        text.append(' ').append(origin.region()).append(':').append(position.seq()));
        return text.toString();
    }

    private static String describe(LwwRegister register) {
        if (register.isNever()) {
            return "never";
        }
        StringBuilder text = new StringBuilder(register.present() ? "liked" : "not liked");
        text.append(" by ").append(register.stamp().replica().region()).append(" at ");
        text.append((register.stamp().time().micros() - TestCluster.START_MICROS) / 1_000)
                .append(" ms {");
        register.credits()
                .forEach((replica, amount) -> text.append(text.charAt(text.length() - 1) == '{' ? "" : " ")
                        .append(replica.region())
                        .append(amount > 0 ? ":+" : ":")
                        .append(amount));
        return text.append('}').toString();
    }
}
