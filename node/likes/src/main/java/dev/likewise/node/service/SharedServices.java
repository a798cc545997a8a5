package dev.likewise.node.service;

import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.api.ReadRunner;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.cells.link.GatewayWrites;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.telemetry.MetricWriter;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The services with which all features read and write registers. A node and a gateway differ only in their {@link
 * TapExecutor} and {@link ReadRunner}. Thread-safe.
 */
public final class SharedServices implements Feature {
    private final Services services;
    private final RegisterReader reader;
    private final Reactions reactions;
    private final Relations relations;
    private final Visibility visibility;
    private final Followers followers;
    private final Admission admission;
    private final Bans bans;
    private final IdempotencyKeys keys;
    private final TapExecutor executor;
    private final TapService taps;
    private final RegisterWriter writer;
    private final TapAges ages;
    private final TapCounters counters = new TapCounters();

    /** Creates the executor from the services that it needs. */
    public interface ExecutorFactory {
        TapExecutor create(IdempotencyKeys keys, RegisterReader reader, Reactions reactions, Bans bans);
    }

    /** @throws IOException if the token file of the filter hook cannot be used */
    public SharedServices(
            Services services, IdempotencyRecords records, ReadRunner readRunner, ExecutorFactory executors)
            throws IOException {
        this.services = services;
        reader = new RegisterReader(
                services.reads(), readRunner, services.supervisor().unreadableRows());
        reactions = new Reactions(services.settings().comments().reactions());
        relations = new Relations(
                services.settings().relations(), services.settings().features());
        visibility = new Visibility(services, relations);
        admission = new Admission(services, reader, reactions, visibility);
        followers = new Followers(services, reader, relations, visibility);
        bans = new Bans(services, reader, visibility);
        keys = new IdempotencyKeys(records, services.nanos());
        executor = executors.create(keys, reader, reactions, bans);
        taps = new TapService(services.writes(), admission, followers, executor);
        writer = new RegisterWriter(services.writes(), admission);
        ages = new TapAges(services.view(), services.clock());
    }

    /**
     * The services of a node, and the two endpoints through which other processes send taps to it.
     *
     * @param siblings serves the other nodes of the region
     * @param gateways serves the gateways
     */
    public record OnNode(SharedServices shared, Feature siblings, GatewayWrites gateways) {}

    /**
     * Creates the services of a node.
     *
     * @param partialCounts whether the counter in a tap's result may differ from the total, which must then be read
     * @throws IOException if the token file of the filter hook cannot be used
     */
    public static OnNode onNode(
            Services services, IdempotencyRecords records, Siblings siblings, BooleanSupplier partialCounts)
            throws IOException {
        SharedServices shared = new SharedServices(
                services,
                records,
                new LocalReadRunner(services.reads(), services.pool()),
                (keys, reader, reactions, bans) ->
                        new LocalTapExecutor(services, siblings, partialCounts, keys, reader, reactions, bans));
        LocalTapExecutor local = (LocalTapExecutor) shared.executor;
        return new OnNode(
                shared,
                new SiblingForwarding(services, siblings, local),
                new TapsFromGateways(services, local, shared.bans));
    }

    public Services services() {
        return services;
    }

    public RegisterReader reader() {
        return reader;
    }

    public Reactions reactions() {
        return reactions;
    }

    public Relations relations() {
        return relations;
    }

    public Visibility visibility() {
        return visibility;
    }

    public Followers followers() {
        return followers;
    }

    public Bans bans() {
        return bans;
    }

    public Admission admission() {
        return admission;
    }

    public TapService taps() {
        return taps;
    }

    public RegisterWriter writer() {
        return writer;
    }

    public TapAges ages() {
        return ages;
    }

    public TapCounters counters() {
        return counters;
    }

    /** Wraps a read of the caller's own data, so that it runs in their cell and sees their writes. */
    public Route onHomeNode(Route read) {
        return services.forOwnUsers(executor.withReadYourWrites(read));
    }

    public IdempotencyKeys keys() {
        return keys;
    }

    public TapExecutor executor() {
        return executor;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        counters.writeMetrics(out);
        admission.writeMetrics(out);
    }

    @Override
    public Optional<Reads.CountWatch> countWatch() {
        return Optional.of(followers);
    }

    @Override
    public void start(HttpServer publicPort) {
        admission.filter().start(services.startup());
    }

    @Override
    public void close() {
        followers.close();
        bans.close();
        admission.filter().close();
    }
}
