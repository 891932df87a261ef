package dev.natsbroker.broker.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.reader.OptionsReader;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the engine's packages to {@link PackageTable} and keeps libraries where they belong. */
@Tag("full")
class PackageDependenciesTest {

    private static final int CLASS_CYCLE_MAX = 12;

    static final JavaClasses ENGINE = EngineClasses.ALL;

    @Test
    void shouldFindEveryPackageInTheTable() {
        // given
        Set<String> unknown = new TreeSet<>();

        // when
        for (JavaClass type : ENGINE) {
            unknown.add(PackageTable.nameOf(type.getPackageName()));
        }
        unknown.removeAll(PackageTable.rows());

        // then
        assertThat(unknown)
                .as("packages without a row in PackageTable: add the row with its allowed dependencies")
                .isEmpty();
    }

    @Test
    void shouldUseOnlyThePackagesOfTheRow() {
        // given
        Set<String> violations = new TreeSet<>();

        // when
        for (JavaClass type : ENGINE) {
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                collectIfForbidden(dependency, violations);
            }
        }

        // then
        assertThat(violations)
                .as("dependencies that PackageTable does not allow")
                .isEmpty();
    }

    private static void collectIfForbidden(Dependency dependency, Set<String> violations) {
        String usedPackage = dependency.getTargetClass().getBaseComponentType().getPackageName();
        if (!isOfTheEngine(usedPackage)) {
            return;
        }
        String user = PackageTable.nameOf(dependency.getOriginClass().getPackageName());
        String used = PackageTable.nameOf(usedPackage);
        if (!PackageTable.allows(user, used)) {
            violations.add("'" + user + "' uses '" + used + "': " + dependency.getDescription());
        }
    }

    private static boolean isOfTheEngine(String packageName) {
        return packageName.equals(PackageTable.BASE) || packageName.startsWith(PackageTable.BASE + ".");
    }

    /** {@code ConfigLoader} is released in the package of the options that its readers fill; no other class there may use them. */
    @Test
    void shouldBeFreeOfPackageCycles() {
        slices().matching(PackageTable.BASE + ".(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(ConfigLoader.class, OptionsReader.class)
                .allowEmptyShould(true)
                .check(ENGINE);
    }

    @Test
    void shouldUseEachClassNameOnce() {
        assertThat(ENGINE.stream().filter(JavaClass::isTopLevelClass).map(JavaClass::getSimpleName))
                .filteredOn(name -> !name.equals("package-info"))
                .doesNotHaveDuplicates();
    }

    /** Classes that reach each other are one class to the reader. The limit may shrink, and must not grow. */
    @Test
    void shouldKeepCyclesOfClassesSmall() {
        assertThat(ClassCycles.of(ENGINE))
                .as("classes that depend on each other; pass a part its collaborators instead of its parent")
                .isNotEmpty()
                .allSatisfy(cycle -> assertThat(cycle).hasSizeLessThanOrEqualTo(CLASS_CYCLE_MAX));
    }

    /** What an old release needs beyond a default value stays out of the other classes. */
    @Test
    void shouldUseLegacyPackagesOnlyAtTheEdges() {
        Map<String, Set<String>> edges = Map.of(
                "journal", Set.of("JournalFiles", "LaneRecovery", "OwnFiles", "StoreEncryption"),
                "engine", Set.of("StreamConsumerFactory"),
                "peer", Set.of("Catalog"));
        edges.forEach((parent, users) -> {
            String legacy = "jetstream." + parent + ".legacy";
            noClasses()
                    .that(resideOutside(legacy))
                    .and(describe(
                            "are none of " + users,
                            type -> !users.contains(type.getName().replaceAll(".*\\.|\\$.*", ""))))
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(PackageTable.BASE + '.' + legacy)
                    .because("an old form is translated once, where it is read or where a peer's version is checked")
                    .check(ENGINE);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqtt", "console"})
    void shouldNameAnOptionalPartOnlyInTheListOfServices(String part) {
        String packages = PackageTable.BASE + '.' + part + "..";
        noClasses()
                .that()
                .resideOutsideOfPackage(packages)
                .and()
                .doNotHaveFullyQualifiedName(PackageTable.BASE + ".server.Services")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(packages)
                .because("a part registers its port, its lines of /varz and its meters itself")
                .check(ENGINE);
    }

    @Test
    void shouldNotKnowSpring() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.springframework..")
                .because("the engine is embeddable without Spring")
                .check(ENGINE);
    }

    @Test
    void shouldUseMicrometerOnlyForMonitoring() {
        noClasses()
                .that(resideOutside("monitoring.meters"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.micrometer..")
                .because("Micrometer is optional, and only the meters of monitoring need it")
                .check(ENGINE);
    }

    @Test
    void shouldUseNettyChannelsOnlyWhereConnectionsLive() {
        noClasses()
                .that(resideOutside(
                        "transport", "websocket", "protocol", "connection", "link", "cluster", "mqtt.packet"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty.channel..")
                .because("threads and pipelines belong to transport, websocket, protocol, link, connection and cluster;"
                        + " Netty's MQTT codec works only in a channel")
                .check(ENGINE);
    }

    @Test
    void shouldUseRatisOnlyInItsAdapter() {
        noClasses()
                .that(resideOutside("replication.ratis"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.ratis..")
                .because("a server without a cluster loads nothing of it")
                .check(ENGINE);
    }

    @Test
    void shouldUseReactorOnlyAtTheEdges() {
        noClasses()
                .that(resideOutside("transport", "monitoring"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("reactor..", "org.reactivestreams..")
                .because("Reactor Netty hosts the transport; protocol bytes do not go through a Flux")
                .check(ENGINE);
    }

    /** Everything else is a record that {@code GoJson} or {@code JavaJson} writes and reads. The list may only shrink. */
    @Test
    void shouldUseJacksonOnlyForJsonThatNoRecordCanDeclare() {
        Map<String, String> exceptions = Map.ofEntries(
                entry("jwt", "claims that are repeated are decoded on top of each other, which decides who gets in"),
                entry("AccountClaims", "it shows the claims of a JWT as they are, also unknown ones"),
                entry("PeerHandshake", "it forwards the unknown members of another server's INFO"),
                entry("mqtt.store", "it updates streams of any nats-server, and keeps their unknown members"),
                entry("jetstream.takeover.format", "it searches the files of all versions of nats-server"),
                entry("monitoring.meters", "each number of a page becomes a metric, whatever its name"),
                entry("ConnectReader", "it streams through the CONNECT of each client"),
                entry("MigrationStep", "the migrating client writes it with Jackson"),
                entry("MigrationTarget", "its errors are those of Jackson"),
                entry("SubjectLimitRules", "its syntax errors are those of Jackson"));
        noClasses()
                .that(resideOutside("json"))
                .and(describe(
                        "are none of " + exceptions,
                        type -> !exceptions.containsKey(PackageTable.nameOf(type.getPackageName()))
                                && !exceptions.containsKey(type.getName().replaceAll(".*\\.|\\$.*", ""))))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("tools.jackson..", "com.fasterxml.jackson..")
                .because("a record declares its JSON by its components and the annotations of the package json")
                .check(ENGINE);
    }

    private static DescribedPredicate<JavaClass> resideOutside(String... names) {
        Set<String> inside = Set.of(names);
        return describe(
                "reside outside of " + inside, type -> !inside.contains(PackageTable.nameOf(type.getPackageName())));
    }
}
