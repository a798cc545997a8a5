package dev.likewise.node;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.http.NodeHttp;
import dev.likewise.node.peer.PeerLinks;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Problems that an operator must solve although the node is ready: certificates that expire, key files that became
 * unreadable, a proxy that is limited like a single client. Each is a sentence that says what to do. The node's status
 * lists all of them; the log repeats each once a day. Safe for all threads.
 */
final class Warnings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration AGAIN = Duration.ofDays(1);

    private final Supplier<Optional<NodeHttp>> http;
    private final PeerLinks links;
    private final Supplier<List<ReplicaId>> namesakes;
    private final Clock clock;
    private final Map<String, Instant> said = new HashMap<>();
    private final Worker worker;

    /**
     * @param http the servers; empty while there are none
     * @param namesakes the other members with this node's region and name
     */
    Warnings(
            Supplier<Optional<NodeHttp>> http,
            PeerLinks links,
            Supplier<List<ReplicaId>> namesakes,
            Clock clock,
            Supervisor supervisor) {
        this.worker = supervisor.worker("warnings");
        this.http = http;
        this.links = links;
        this.namesakes = namesakes;
        this.clock = clock;
    }

    void start() {
        worker.repeat(Duration.ZERO, PERIOD, () -> log(all()));
    }

    /** The validity of all certificates that this node presents. */
    List<CertificateTerm> certificates() {
        return Stream.concat(
                        http.get().stream().flatMap(servers -> servers.certificates().stream()),
                        links.certificate().stream())
                .toList();
    }

    /** Why changed files are unusable, a sentence each. */
    List<String> fileTroubles() {
        return Stream.concat(
                        http.get().stream().flatMap(servers -> servers.fileTroubles().stream()),
                        links.fileTrouble().stream())
                .toList();
    }

    /** All current warnings. */
    List<String> all() {
        Instant now = clock.instant();
        return Stream.of(
                        certificates().stream().flatMap(term -> term.warning(now).stream()),
                        fileTroubles().stream()
                                .map(why ->
                                        why + "; what was read before still holds, until this node is started again"),
                        http.get().flatMap(NodeHttp::limitsHint).stream(),
                        namesakes.get().stream().map(Warnings::sameName))
                .flatMap(each -> each)
                .toList();
    }

    private static String sameName(ReplicaId other) {
        return "the member " + other + " has the same region and name as this node. If its disk is gone, run"
                + " 'likewise retire " + other + "'. If both nodes run, stop one, retire it, and start it with"
                + " another name and an empty directory";
    }

    /** Logs the warnings that were not logged within a day. */
    void log(List<String> warnings) {
        Instant now = clock.instant();
        said.values().removeIf(at -> !now.isBefore(at.plus(AGAIN)));
        for (String warning : warnings) {
            if (said.putIfAbsent(warning, now) == null) {
                LOG.warn("{}", warning);
            }
        }
    }

    @Override
    public void close() {
        worker.cancel();
    }
}
