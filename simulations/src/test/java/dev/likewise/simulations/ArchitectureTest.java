package dev.likewise.simulations;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.api.WriteWindow;
import dev.likewise.node.api.Writes;
import dev.likewise.node.feature.transfer.DumpLine;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.net.Dialer;
import dev.likewise.node.work.Supervisor;
import dev.likewise.testkit.Repository;
import io.netty.bootstrap.Bootstrap;
import io.netty.handler.codec.http.HttpClientCodec;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URLConnection;
import java.net.http.HttpRequest;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Enforces the rules that the graph of Maven modules cannot express. */
@AnalyzeClasses(packages = "dev.likewise", importOptions = ArchitectureTest.MainClasses.class)
class ArchitectureTest {
    /** As a test class of their own, these rules would repeat the slow import of all classes in another JVM. */
    @ArchTest
    static final ArchTests PACKAGES = ArchTests.in(PackageRules.class);

    /** The classes that run in production: neither this module's tests nor those that other modules share. */
    static final class MainClasses implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }

    @ArchTest
    static void everyModuleIsAnalyzed(JavaClasses classes) {
        List<Path> sources = Repository.modules().stream()
                .map(module -> module.resolve("src/main/java"))
                .toList();

        assertThat(sources)
                .isNotEmpty()
                .allMatch(source -> classes.stream()
                        .anyMatch(type ->
                                Files.exists(source.resolve(type.getName().replace('.', '/') + ".java"))));
    }

    @ArchTest
    static final ArchRule COMMON_UTILITIES_KNOW_NOTHING_OF_LIKEWISE = noClasses()
            .that()
            .resideInAPackage("dev.likewise.common..")
            .should()
            .dependOnClassesThat(oursExcept("common"));

    @ArchTest
    static final ArchRule CLIENT_COMMANDS_USE_ONLY_THE_LINE_FORMAT_OF_THE_NODE = noClasses()
            .that()
            .resideInAPackage("dev.likewise.cli..")
            .and()
            .resideOutsideOfPackage("dev.likewise.cli.local..")
            .should()
            .dependOnClassesThat(JavaClass.Predicates.resideInAPackage("dev.likewise.node..")
                    .and(DescribedPredicate.not(JavaClass.Predicates.belongToAnyOf(DumpLine.class))));

    private static DescribedPredicate<JavaClass> oursExcept(String... packages) {
        return JavaClass.Predicates.resideInAPackage("dev.likewise..")
                .and(JavaClass.Predicates.resideOutsideOfPackages(Stream.of(packages)
                        .map(name -> "dev.likewise." + name + "..")
                        .toArray(String[]::new)));
    }

    /** An HTTP client of our own would have to open a connection. Gossip and the tests' TCP relay do not speak HTTP. */
    @ArchTest
    static final ArchRule ONLY_THE_LOAD_GENERATOR_AND_LINKS_OPEN_CONNECTIONS = noClasses()
            .that()
            .haveNameNotMatching(
                    ".*\\.(bench.Generator|gateway.CellLink|gateway.LinkPool|net.Dialer|peer.Sockets|testkit.Relay)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(
                    Socket.class,
                    SSLSocket.class,
                    SocketFactory.class,
                    SSLSocketFactory.class,
                    SocketChannel.class,
                    AsynchronousSocketChannel.class,
                    Bootstrap.class,
                    HttpClientCodec.class,
                    Dialer.class);

    /** A webhook is not a node. */
    @ArchTest
    static final ArchRule COMMANDS_AND_KAFKA_CALL_NODES_THROUGH_THE_JAVA_CLIENT = noClasses()
            .that()
            .resideInAnyPackage("dev.likewise.cli..", "dev.likewise.kafka..")
            .and()
            .haveSimpleNameNotStartingWith("Webhook")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(HttpRequest.class, URLConnection.class, HttpURLConnection.class);

    @ArchTest
    static final ArchRule ONLY_THE_SIMULATOR_USES_THE_STORE_IN_MEMORY = noClasses()
            .that()
            .resideOutsideOfPackages("dev.likewise.replication.memory..", "dev.likewise.simulations..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.likewise.replication.memory..");

    @ArchTest
    static final ArchRule ONLY_THE_STORE_AND_CONSUMERS_USE_ROCKSDB = noClasses()
            .that()
            .resideOutsideOfPackage("dev.likewise.node.runtime.store..")
            .and()
            .resideOutsideOfPackage("dev.likewise.cli.consumer..")
            .and()
            .doNotHaveFullyQualifiedName("dev.likewise.kafka.streams.RegisterDump")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule ONLY_NODES_USE_NETTY = noClasses()
            .that()
            .resideOutsideOfPackages("dev.likewise.node..", "dev.likewise.common", "dev.likewise.simulations.bench..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    /** A route writes through {@code TapService} or {@code RegisterWriter}, both of which run {@code Admission}. */
    @ArchTest
    static final ArchRule ONLY_ADMITTED_OR_EXEMPT_WRITES_REACH_THE_ENGINE = noClasses()
            .that(servesClientsExcept(
                    // These run admission.
                    "TapService",
                    "RegisterWriter",
                    "AdoptRoute",
                    // These write what this process, a gateway or a sibling has admitted.
                    "LocalTapExecutor",
                    "RemoteTapExecutor",
                    "SiblingForwarding",
                    "TapsFromGateways",
                    "StoredSketches",
                    // This removes what a block forbids.
                    "Followers",
                    // These serve only back ends and operators.
                    "BatchRoute",
                    "RedisWrites",
                    "Importer",
                    "Eraser"))
            .should()
            .accessTargetWhere(methodsOf(Writes.class, "submit.*|sendTap")
                    .or(methodsOf(WriteSubmitter.class, "submit.*"))
                    .or(methodsOf(WriteWindow.class, "add"))
                    .or(methodsOf(BackdatedWrites.class, "write|change|drop|submit"))
                    .or(DescribedPredicate.describe(
                            "a TapExecutor",
                            access -> access.getTargetOwner().getSimpleName().endsWith("TapExecutor")
                                    && access.getName().startsWith("execute"))));

    /** All other code gets ids through {@code Query.checkedId} or {@code Ids.checkUnreserved}. */
    @ArchTest
    static final ArchRule ONLY_INTERNAL_IDS_MAY_BE_RESERVED = noClasses()
            .that(servesClientsExcept(
                    "Query",
                    // These read calls of siblings and gateways.
                    "SiblingForwarding",
                    "TapsFromGateways",
                    "GatewayCall",
                    "PartFrames",
                    "InternalRoutes",
                    "GatewayLinks",
                    // These read positions in cursors, and the ids of socket messages.
                    "Cursor",
                    "ChangesFeature",
                    "LiveSocket"))
            .should()
            .accessTargetWhere(methodsOf(Ids.class, "check").or(methodsOf(Query.class, "checkedInternalId")));

    private static DescribedPredicate<JavaClass> servesClientsExcept(String... names) {
        String exceptions = String.join("|", names);
        return JavaClass.Predicates.resideInAnyPackage(
                        "dev.likewise.node.http..",
                        "dev.likewise.node.host..",
                        "dev.likewise.node.service..",
                        "dev.likewise.node.feature..",
                        "dev.likewise.node.redis..",
                        "dev.likewise.node.gateway..",
                        "dev.likewise.node.cells.link..",
                        "dev.likewise.node.ops.admin..")
                .and(DescribedPredicate.describe(
                        "are not " + exceptions, type -> !type.getName().matches(".*\\.(" + exceptions + ")(\\$.*)?")));
    }

    private static DescribedPredicate<JavaAccess<?>> methodsOf(Class<?> owner, String names) {
        return DescribedPredicate.describe(
                owner.getSimpleName() + "." + names,
                access -> access.getTargetOwner().isAssignableTo(owner)
                        && access.getName().matches(names));
    }

    @ArchTest
    static final ArchRule THE_CORE_HAS_NO_CLOCKS_THREADS_LOGS_OR_IO = noClasses()
            .that()
            .resideInAnyPackage("dev.likewise.crdt..", "dev.likewise.replication..")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(InstantSource.class)
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("org.slf4j..", "java.net..", "java.nio.file..", "java.util.concurrent..");

    private static final DescribedPredicate<JavaAccess<?>> READS_THE_WALL_CLOCK = calls(
            "reads the wall clock",
            "java.lang.System.currentTimeMillis.*",
            "java.time.\\w+.now\\((java.time.ZoneId)?\\)",
            "java.time.(Clock|InstantSource).(system|tick[MS]).*",
            "java.util.Date.<init>\\(\\)");

    private static final DescribedPredicate<JavaAccess<?>> READS_THE_MONOTONIC_CLOCK =
            calls("reads the monotonic clock", "java.lang.System.nanoTime.*");

    private static final DescribedPredicate<JavaAccess<?>> IS_RANDOM_WITHOUT_A_SEED = calls(
            "is random without a seed",
            "java.util.concurrent.ThreadLocalRandom.current.*",
            "java.security.SecureRandom.*",
            "java.util.(Splittable)?Random.<init>\\(\\)",
            "java.util.random.RandomGenerator.(getDefault|of)\\(.*",
            "java.lang.Math.random.*",
            "java.util.UUID.randomUUID.*",
            "java.util.Collections.shuffle\\(java.util.List\\)");

    private static final DescribedPredicate<JavaAccess<?>> SLEEPS = calls(
            "sleeps",
            "java.(lang.Thread|util.concurrent.TimeUnit).sleep.*",
            "java.util.concurrent.locks.LockSupport.park.*");

    /** Matches calls and method references by patterns for the target's full name and parameter types. */
    private static DescribedPredicate<JavaAccess<?>> calls(String description, String... patterns) {
        Predicate<String> matches = Pattern.compile(String.join("|", patterns)).asMatchPredicate();
        return DescribedPredicate.describe(
                description, access -> matches.test(access.getTarget().getFullName()));
    }

    /** {@code SimCommand} draws the first seed, and {@code Swarm} measures and limits the time of a search. */
    @ArchTest
    static final ArchRule THE_CORE_AND_THE_SIMULATOR_ARE_DETERMINISTIC = noClasses()
            .that()
            .resideInAnyPackage("dev.likewise.crdt..", "dev.likewise.replication..", "dev.likewise.simulations.sim..")
            .and()
            .haveNameNotMatching(".*\\.sim\\.(SimCommand|Swarm)")
            .should()
            .accessTargetWhere(READS_THE_WALL_CLOCK
                    .or(READS_THE_MONOTONIC_CLOCK)
                    .or(IS_RANDOM_WITHOUT_A_SEED)
                    .or(SLEEPS))
            .because("a seed must reproduce a run; take the time or a generator as an argument");

    @ArchTest
    static final ArchRule COMPONENTS_ARE_GIVEN_THEIR_WALL_CLOCK = noClasses()
            .that()
            .resideInAnyPackage(
                    "dev.likewise.node.*..",
                    "dev.likewise.common..",
                    "dev.likewise.notifications..",
                    "dev.likewise.kafka..")
            .and()
            .doNotHaveSimpleName("SystemClock")
            .should()
            .accessTargetWhere(READS_THE_WALL_CLOCK)
            .because("tests must be able to set the time; take a clock from the composition root");

    @ArchTest
    static final ArchRule ONLY_THE_ENGINE_OF_A_NODE_SLEEPS = noClasses()
            .that()
            .resideInAPackage("dev.likewise.node..")
            .and()
            .resideOutsideOfPackage("dev.likewise.node.runtime..")
            .should()
            .accessTargetWhere(SLEEPS)
            .because("other code may run on an event loop; schedule a task instead");

    @ArchTest
    static final ArchRule NODES_AND_GATEWAYS_START_ONLY_SUPERVISED_WORK = noClasses()
            .that()
            .resideInAPackage("dev.likewise.node..")
            .and()
            .resideOutsideOfPackage("dev.likewise.node.work..")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "starts a thread or a periodic task", ArchitectureTest::startsUnsupervisedWork))
            .because("its failure would go unnoticed; use the Supervisor");

    /** The rule above sees only the library types whose supertypes {@code archunit.properties} resolves. */
    @ArchTest
    static void threadPoolsOfLibrariesAreRecognized(JavaClasses classes) {
        assertThat(classes.get(Supervisor.class).getConstructorCallsFromSelf())
                .filteredOn(ArchitectureTest::startsUnsupervisedWork)
                .map(call -> call.getTargetOwner().getSimpleName())
                .contains("ScheduledThreadPoolExecutor", "DefaultThreadFactory", "MultiThreadIoEventLoopGroup");
    }

    private static boolean startsUnsupervisedWork(JavaAccess<?> access) {
        String name = access.getName();
        if (name.equals("<init>")) {
            return Stream.of(Thread.class, ThreadFactory.class, ExecutorService.class, Timer.class)
                    .anyMatch(access.getTargetOwner()::isAssignableTo);
        }
        return access.getTargetOwner().isEquivalentTo(Executors.class)
                || access.getTargetOwner().isEquivalentTo(ForkJoinPool.class)
                || Set.of("scheduleAtFixedRate", "scheduleWithFixedDelay", "runAsync", "supplyAsync")
                        .contains(name);
    }

    @ArchTest
    static final ArchRule ONLY_METRICS_AND_CONSUMERS_USE_PROMETHEUS = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "dev.likewise.node.ops.metrics..", "dev.likewise.node.telemetry..", "dev.likewise.cli.consumer..")
            .and()
            .doNotHaveFullyQualifiedName("dev.likewise.client.MicrometerListener")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", "io.prometheus..");

    @ArchTest
    static final ArchRule ONLY_TELEMETRY_USES_OPENTELEMETRY = noClasses()
            .that()
            .resideOutsideOfPackage("dev.likewise.node.telemetry")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.opentelemetry..");

    @ArchTest
    static final ArchRule HISTORY_CHECKS_ARE_INDEPENDENT = classes()
            .that()
            .resideInAPackage("dev.likewise.simulations.chaos.check..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("dev.likewise.simulations.chaos.check..", "com.fasterxml.jackson..", "java..");
}
