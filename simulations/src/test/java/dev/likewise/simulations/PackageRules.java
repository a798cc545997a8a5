package dev.likewise.simulations;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The dependencies between packages. {@link ArchitectureTest} runs these rules. */
abstract class PackageRules {
    private static final String FEATURE = "dev.likewise.node.feature.";

    /** A line of the feature diagram, such as {@code viewers -> likes, erasure}. */
    private static final Pattern ARROW = Pattern.compile("(?m)^ {4}([a-z]+) +-> ([a-z]+(?:, [a-z]+)*)$");

    @ArchTest
    static void packagesHaveNoCyclesAtAnyDepth(JavaClasses classes) {
        for (String slice : List.of("(*)..", "(*).(*)..", "(*).(*).(*)..", "(**)")) {
            slices().matching("dev.likewise." + slice).should().beFreeOfCycles().check(classes);
        }
    }

    /** The module graph does not keep features out of these packages, which share their module or lie above them. */
    @ArchTest
    static final ArchRule SHARED_PACKAGES_IMPORT_NO_FEATURE = noClasses()
            .that()
            .resideInAnyPackage(
                    "dev.likewise.node.cells..",
                    "dev.likewise.node.service..",
                    "dev.likewise.node.gateway",
                    "dev.likewise.node.ops..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(FEATURE + ".", "dev.likewise.node.redis..");

    /** Erasure is the exception, because it must search and rewrite the store's files. */
    @ArchTest
    static final ArchRule FEATURES_REACH_THE_RUNTIME_ONLY_THROUGH_THE_API = noClasses()
            .that()
            .resideInAnyPackage(FEATURE + ".", "dev.likewise.node.redis..", "dev.likewise.node.gateway..")
            .and()
            .resideOutsideOfPackage(FEATURE + "erasure")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.likewise.node.runtime..");

    @ArchTest
    static final ArchRule ONLY_THE_COMPOSITION_ROOT_KNOWS_THE_METRICS_REGISTRY = noClasses()
            .that()
            .resideOutsideOfPackages("dev.likewise.node.ops.metrics", "dev.likewise.node")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.likewise.node.ops.metrics");

    @ArchTest
    static void featuresDependOnEachOtherExactlyAsDocumented(JavaClasses classes) throws IOException {
        Set<String> documented = ARROW.matcher(Files.readString(Path.of("..", "ARCHITECTURE.md")))
                .results()
                .flatMap(line -> Stream.of(line.group(2).split(", ")).map(to -> line.group(1) + " -> " + to))
                .collect(Collectors.toSet());
        Set<String> actual = new TreeSet<>();
        for (JavaClass type : classes) {
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                String from = type.getPackageName();
                String to = dependency.getTargetClass().getPackageName();
                if (from.startsWith(FEATURE) && to.startsWith(FEATURE) && !from.equals(to)) {
                    actual.add(from.substring(FEATURE.length()) + " -> " + to.substring(FEATURE.length()));
                }
            }
        }

        assertThat(actual).isNotEmpty().containsExactlyInAnyOrderElementsOf(documented);
    }

    /**
     * The Java client and the Kafka module are checked on their own, because they cannot share the server's types, and
     * their users never see them.
     */
    @ArchTest
    static void publicTopLevelTypesHaveUniqueSimpleNames(JavaClasses classes) {
        Map<String, List<String>> byName = classes.stream()
                .filter(type -> type.isTopLevelClass() && type.getModifiers().contains(JavaModifier.PUBLIC))
                .collect(Collectors.groupingBy(
                        type -> type.getPackageName().replaceFirst("dev.likewise.(client|kafka)?.*", "$1 ")
                                + type.getSimpleName(),
                        Collectors.mapping(JavaClass::getName, Collectors.toList())));

        assertThat(byName.values()).filteredOn(types -> types.size() > 1).isEmpty();
    }
}
