package dev.likewise.simulations;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.Query;
import java.time.Clock;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Everything points one way: crdt, replication, node, cli; and what is pure stays pure. */
@AnalyzeClasses(packages = "dev.likewise", importOptions = ArchitectureTest.MainClasses.class)
class ArchitectureTest {
    /** The classes that run in production: neither this module's tests nor those that other modules share. */
    static final class MainClasses implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }

    @ArchTest
    static final ArchRule CRDT_DEPENDS_ON_NOTHING = classes()
            .that()
            .resideInAPackage("dev.likewise.crdt..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("dev.likewise.crdt..", "java..");

    @ArchTest
    static final ArchRule REPLICATION_DEPENDS_ON_CRDT_AND_PROTOBUF = classes()
            .that()
            .resideInAPackage("dev.likewise.replication..")
            .and()
            .haveSimpleNameNotStartingWith("Broken")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("dev.likewise.crdt..", "dev.likewise.replication..", "com.google.protobuf..", "java..");

    @ArchTest
    static final ArchRule NODE_DOES_NOT_KNOW_WHO_STARTS_IT = noClasses()
            .that()
            .resideInAPackage("dev.likewise.node..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.likewise.cli..", "dev.likewise.simulations..");

    @ArchTest
    static final ArchRule CLI_DOES_NOT_KNOW_THE_SIMULATIONS = noClasses()
            .that()
            .resideInAPackage("dev.likewise.cli..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.likewise.simulations..");

    @ArchTest
    static final ArchRule ONLY_THE_SIMULATOR_USES_THE_STORE_IN_MEMORY = noClasses()
            .that()
            .resideOutsideOfPackages("dev.likewise.replication.memory..", "dev.likewise.simulations..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.likewise.replication.memory..");

    @ArchTest
    static final ArchRule ONLY_THE_STORE_AND_CONSUMERS_NAME_ROCKSDB = noClasses()
            .that()
            .resideOutsideOfPackage("dev.likewise.node.store..")
            .and()
            .doNotHaveFullyQualifiedName("dev.likewise.simulations.bench.RawRocks")
            .and()
            .resideOutsideOfPackage("dev.likewise.cli.consumer..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule ONLY_NODES_SPEAK_NETTY = noClasses()
            .that()
            .resideOutsideOfPackages("dev.likewise.node..", "dev.likewise.simulations.bench..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule THE_HTTP_SIDE_SEES_ONLY_THE_API = noClasses()
            .that()
            .resideInAnyPackage("dev.likewise.node.http..", "dev.likewise.node.redis..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.likewise.node.engine..", "dev.likewise.node.store..", "dev.likewise.node.peer..");

    /** A route writes through {@code TapService.take} or {@code RegisterWriter}, which run {@code Admission}. */
    @ArchTest
    static final ArchRule ONLY_ADMITTED_OR_EXEMPT_WRITES_REACH_THE_WRITERS = noClasses()
            .that(servesClientsExcept(
                    // These run admission.
                    "TapService",
                    "RegisterWriter",
                    "AdoptRoute",
                    // These write what a gateway, a sibling or AudienceApi has admitted.
                    "Forwarding",
                    "StoredSketches",
                    // These serve only back ends and operators.
                    "BatchRoute",
                    "Writes",
                    "Importer"))
            .should()
            .accessTargetWhere(methodsOf(Taps.class, "submit")
                    .or(methodsOf(DatedTaps.class, "write|change|drop"))
                    .or(methodsOf(TapService.class, "submit|offer|takeHere|takeAtHome")));

    /** All other code gets ids through {@code Query.checkedId} or {@code Ids.checkUnreserved}. */
    @ArchTest
    static final ArchRule ONLY_INTERNAL_IDS_MAY_BE_RESERVED = noClasses()
            .that(servesClientsExcept(
                    "Query",
                    // These read calls of siblings and gateways.
                    "Forwarding",
                    "ForGateways",
                    "Gateways",
                    // These read positions in cursors, and the ids of socket messages.
                    "Cursor",
                    "ClusterRoutes",
                    "LiveSocket"))
            .should()
            .accessTargetWhere(methodsOf(Ids.class, "check").or(methodsOf(Query.class, "checkedInternalId")));

    private static DescribedPredicate<JavaClass> servesClientsExcept(String... names) {
        String exceptions = String.join("|", names);
        return JavaClass.Predicates.resideInAnyPackage(
                        "dev.likewise.node.http..", "dev.likewise.node.redis..", "dev.likewise.node.gateway..")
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
    static final ArchRule THE_CORE_HAS_NO_TIME_THREADS_LOGS_OR_CHANCE = noClasses()
            .that()
            .resideInAnyPackage("dev.likewise.crdt..", "dev.likewise.replication..")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(ThreadLocalRandom.class)
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("org.slf4j..", "java.net..", "java.nio.file..", "java.util.concurrent..")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime");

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
    static final ArchRule METRICS_ONLY_OBSERVE = noClasses()
            .that()
            .resideOutsideOfPackage("dev.likewise.node.metrics..")
            .and()
            .doNotHaveFullyQualifiedName("dev.likewise.node.NodeInstance")
            .and()
            .doNotHaveFullyQualifiedName("dev.likewise.node.gateway.Gateway")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.likewise.node.metrics..");

    @ArchTest
    static final ArchRule ONLY_METRICS_AND_CONSUMERS_SPEAK_PROMETHEUS = noClasses()
            .that()
            .resideOutsideOfPackages("dev.likewise.node.metrics..", "dev.likewise.cli.consumer..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.micrometer..", "io.prometheus..");

    @ArchTest
    static final ArchRule WHO_JUDGES_A_HISTORY_KNOWS_NOTHING_ELSE = classes()
            .that()
            .resideInAPackage("dev.likewise.simulations.chaos.check..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("dev.likewise.simulations.chaos.check..", "com.fasterxml.jackson..", "java..");

    @ArchTest
    static final ArchRule NODE_PACKAGES_HAVE_NO_CYCLES =
            slices().matching("dev.likewise.node.(*)..").should().beFreeOfCycles();
}
