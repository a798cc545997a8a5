package dev.likewise.simulations;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import dev.likewise.testkit.DynamicTestTimeout;
import dev.likewise.testkit.Prerequisites;
import dev.likewise.testkit.Repository;
import dev.likewise.testkit.Slow;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Keeps {@code mvn verify} fast and self-contained: what could make it slow or skip a test needs {@link Slow}. */
class TestTiersTest {
    /** Classes that skip a test or decide whether to. */
    private static final Set<String> SKIPPING = Set.of(
            Prerequisites.class.getName(), "org.junit.jupiter.api.Assumptions", "org.assertj.core.api.Assumptions");

    private static final ArchRule RULE = classes()
            .that()
            .haveSimpleNameEndingWith("Test")
            .or()
            .haveSimpleNameEndingWith("Conformance")
            .or()
            .areAnnotatedWith(Nested.class)
            .should(new ArchCondition<>("be annotated with @Slow if they can be slow or skipped") {
                @Override
                public void check(JavaClass tests, ConditionEvents events) {
                    violations(tests).forEach(reason -> events.add(SimpleConditionEvent.violated(tests, reason)));
                }
            });

    private static final JavaClasses TESTS = new ClassFileImporter()
            .withImportOption(location -> !location.contains("TestTiersTest$"))
            .importPaths(Repository.modules().stream()
                    .map(module -> module.resolve("target/test-classes"))
                    .toList());

    @Test
    void defaultBuildNeitherSkipsTestsNorRaisesTheirTimeout() {
        assertThat(TESTS.size()).isGreaterThan(500);
        RULE.check(TESTS);
    }

    @Test
    void noTestOfAnyTierIsDisabled() {
        noClasses().should().beAnnotatedWith(Disabled.class).check(TESTS);
        noMethods().should().beAnnotatedWith(Disabled.class).check(TESTS);
    }

    @Test
    void ruleRejectsEachKindOfViolation() {
        JavaClass offender = new ClassFileImporter()
                .importClasses(Offender.class, Helper.class, Server.class)
                .get(Offender.class);

        assertThat(violations(offender))
                .hasSize(5)
                .anyMatch(reason -> reason.contains("beforeEach"))
                .anyMatch(why -> why.contains("needsAProgram") && why.contains("Prerequisites"))
                .anyMatch(why -> why.contains("raisesItsTimeout"))
                .anyMatch(why -> why.contains("isDisabled"))
                .anyMatch(why -> why.contains("needsRoot"));
    }

    private static Stream<String> violations(JavaClass tests) {
        if (isSlow(tests)) {
            return Stream.empty();
        }
        Stream<JavaCodeUnit> entryPoints = tests.getClassHierarchy().stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .filter(unit -> !unit.isAnnotatedWith(Slow.class))
                .filter(unit -> !(unit instanceof JavaMethod) || isCalledByJUnit(unit));
        return Stream.concat(
                annotationProblem(tests).map(problem -> tests.getName() + problem).stream(),
                entryPoints.flatMap(unit -> annotationProblem(unit)
                        .or(() -> pathToSkipping(unit, new HashSet<>()))
                        .map(problem -> unit.getFullName() + problem)
                        .stream()));
    }

    private static boolean isSlow(JavaClass tests) {
        return tests.getClassHierarchy().stream().anyMatch(type -> type.isAnnotatedWith(Slow.class))
                || (tests.isInnerClass() && isSlow(tests.getEnclosingClass().orElseThrow()));
    }

    private static boolean isCalledByJUnit(JavaCodeUnit method) {
        return method.getAnnotations().stream()
                .anyMatch(annotation -> annotation.getRawType().getName().startsWith("org.junit."));
    }

    private static Optional<String> annotationProblem(HasAnnotations<?> element) {
        if (element.tryGetAnnotationOfType(Timeout.class)
                .filter(timeout -> timeout.unit().toSeconds(timeout.value()) > DynamicTestTimeout.DEFAULT.toSeconds())
                .isPresent()) {
            return Optional.of(" raises the default timeout");
        }
        return element.getAnnotations().stream()
                .map(annotation -> annotation.getRawType().getSimpleName())
                .filter(name -> name.equals("Tag") || name.startsWith("Enabled") || name.startsWith("Disabled"))
                .findFirst()
                .map(name -> " has @" + name);
    }

    /** Follows the calls of a method through the test classes. */
    private static Optional<String> pathToSkipping(JavaCodeUnit unit, Set<JavaCodeUnit> visited) {
        if (!visited.add(unit)) {
            return Optional.empty();
        }
        for (JavaAccess<?> access : unit.getAccessesFromSelf()) {
            if (SKIPPING.contains(access.getTargetOwner().getName())) {
                return Optional.of(" -> " + access.getTarget().getFullName());
            }
            for (JavaCodeUnit callee : callees(access)) {
                Optional<String> rest = pathToSkipping(callee, visited);
                if (rest.isPresent()) {
                    return Optional.of(" -> " + callee.getFullName() + rest.get());
                }
            }
        }
        return Optional.empty();
    }

    /** Constructing a JUnit extension also reaches all its methods, because JUnit calls them. */
    private static Set<JavaCodeUnit> callees(JavaAccess<?> access) {
        if (!(access.getTarget().resolveMember().orElse(null) instanceof JavaCodeUnit callee)) {
            return Set.of();
        }
        boolean createsExtension = callee.isConstructor()
                && callee.getOwner().getAllRawInterfaces().stream()
                        .anyMatch(type -> type.getPackageName().equals("org.junit.jupiter.api.extension"));
        return createsExtension ? callee.getOwner().getCodeUnits() : Set.of(callee);
    }

    /** Abstract, so that JUnit does not run it. */
    abstract static class Offender {
        @RegisterExtension
        final Server server = new Server();

        @Test
        void needsAProgram() {
            Runnable later = () -> Helper.find();
            later.run();
        }

        @Test
        @Timeout(181)
        void raisesItsTimeout() {}

        @Test
        @Disabled("an example of a violation")
        void isDisabled() {}

        @Test
        @Tag("privileged")
        void needsRoot() {}

        @Test
        @Slow
        void isProperlyTagged() {
            Helper.find();
        }
    }

    private static final class Server implements BeforeEachCallback {
        @Override
        public void beforeEach(ExtensionContext context) {
            Helper.find();
        }
    }

    private static final class Helper {
        static void find() {
            Prerequisites.program("nginx", "nginx");
        }
    }
}
