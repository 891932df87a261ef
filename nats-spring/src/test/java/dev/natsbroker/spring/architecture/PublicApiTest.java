package dev.natsbroker.spring.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.architecture.PublicType.Declaration;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each public type of the Spring modules is either API, with its first release and a place in the manual, or marked as internal. */
@Tag("full")
class PublicApiTest {
    private static final String OR_INTERNAL =
            "; if no application has a reason to name it, make it package-private, or give it @API(status = API.Status.INTERNAL) and @hidden";

    private static final Path PAGE = Path.of("../docs/reference/starter-api.md");
    private static final Pattern ROW = Pattern.compile("(?m)^(\\| `([a-z.]+)` \\|.*\\|).*\\|\\R");
    private static final List<Path> SOURCES = SpringModules.sources("src/main/java");
    private static final List<PublicType> TYPES = PublicType.in(SOURCES);
    private static final List<PublicType> API =
            TYPES.stream().filter(PublicType::isApi).toList();

    private static Stream<Path> packages() {
        return SOURCES.stream().filter(source -> source.endsWith("package-info.java"));
    }

    @Test
    void shouldSayOfEveryPackageWhetherItIsApi() {
        assertThat(packages())
                .filteredOn(info -> !SpringModules.read(info)
                        .matches("(?s).*@API\\(status = API\\.Status\\.(STABLE|INTERNAL)\\).*"))
                .as(
                        "packages that lack @API(status = API.Status.INTERNAL), or STABLE if they have types for applications")
                .isEmpty();
    }

    @Test
    void shouldNameTheFirstReleaseOfEachApiType() {
        String next = matches(SpringModules.read(Path.of("../pom.xml")), "<version>(\\d+\\.\\d+\\.\\d+)")
                .get(0);

        assertThat(API)
                .isNotEmpty()
                .filteredOn(type -> !type.since().matches("\\d+\\.\\d+\\.\\d+")
                        || Version.parse(type.since()).compareTo(Version.parse(next)) > 0)
                .map(type -> type.declaration().place() + " needs @since " + next)
                .as("API types without their first release" + OR_INTERNAL)
                .isEmpty();
    }

    /** With {@code -Dgenerate} it first rewrites the types in the row of each package. */
    @Test
    void shouldListExactlyTheApiInTheManual() throws IOException {
        Map<String, String> unlisted = API.stream()
                .filter(PublicType::isTopLevel)
                .sorted(Comparator.comparing(PublicType::name))
                .collect(Collectors.groupingBy(
                        PublicType::packageName,
                        HashMap::new,
                        Collectors.mapping(PublicApiTest::entryOf, Collectors.joining(", "))));
        String generated = ROW.matcher(SpringModules.read(PAGE)).replaceAll(row -> {
            String types = unlisted.remove("dev.natsbroker." + row.group(2));
            return types == null ? "" : "$1 " + types + " |\n";
        });
        if (System.getProperty("generate") != null) {
            Files.writeString(PAGE, generated);
        }

        assertThat(unlisted)
                .as("API types whose package has no row in " + PAGE + OR_INTERNAL)
                .isEmpty();
        assertThat(SpringModules.read(PAGE).lines())
                .as(PAGE + ": run this test with -Dgenerate to list a new type" + OR_INTERNAL)
                .containsExactlyElementsOf(generated.lines().toList());
    }

    private static String entryOf(PublicType type) {
        boolean isAnnotation = SpringModules.read(type.source()).contains("@interface " + type.simpleName() + " ");
        return (isAnnotation ? "`@" : "`") + type.simpleName() + "`";
    }

    @Test
    void shouldHandOutInternalTypesOnlyFromInternalMembers() {
        List<PublicType> internal = TYPES.stream()
                .filter(type -> type.isTopLevel() && !type.isApi())
                .toList();

        assertThat(API.stream().flatMap(type -> leaks(type, internal)))
                .as(
                        "members of the API with internal types: give the member @API(status = API.Status.INTERNAL) and @hidden, or make the type API")
                .isEmpty();
    }

    private static Stream<String> leaks(PublicType type, List<PublicType> internal) {
        String code = SpringModules.read(type.source());
        List<String> inScope = internal.stream()
                .filter(other -> other.packageName().equals(type.packageName()) || code.contains(other.name()))
                .map(PublicType::simpleName)
                .toList();
        return promised(type)
                .flatMap(member -> member.words().stream()
                        .filter(inScope::contains)
                        .map(used -> member.place() + " names " + used));
    }

    private static Stream<Declaration> promised(PublicType type) {
        return declarations(type).filter(declaration -> !declaration.isMarkedInternal());
    }

    private static Stream<Declaration> declarations(PublicType type) {
        return Stream.concat(Stream.of(type.declaration()), type.members().stream());
    }

    @Test
    void shouldNotCallTheApiInternal() {
        assertThat(API.stream().flatMap(PublicApiTest::promised))
                .filteredOn(declaration ->
                        declaration.javadoc().toLowerCase(Locale.ROOT).contains("internal"))
                .map(Declaration::place)
                .as("API whose Javadoc says \"internal\"" + OR_INTERNAL)
                .isEmpty();
    }

    @Test
    void shouldHideWhatIsInternalFromTheJavadoc() {
        assertThat(TYPES.stream().filter(type -> !type.isInInternalPackage()).flatMap(PublicApiTest::declarations))
                .filteredOn(declaration ->
                        declaration.isMarkedInternal() != declaration.javadoc().contains("@hidden"))
                .map(Declaration::place)
                .as("declarations with only one of @API(status = API.Status.INTERNAL) and @hidden")
                .isEmpty();
    }

    @Test
    void shouldLeaveInternalPackagesOutOfTheJavadoc() {
        assertThat(SpringModules.ALL).allSatisfy(module -> {
            Path root = module.resolve("src/main/java");
            assertThat(matches(SpringModules.read(module.resolve("pom.xml")), "<sourceFileExclude>(.*)/\\*\\.java<"))
                    .as("sourceFileExcludes of Javadoc in %s/pom.xml", module)
                    .map(folder -> root.resolve(folder).resolve("package-info.java"))
                    .containsExactlyInAnyOrderElementsOf(packages()
                            .filter(info -> info.startsWith(root) && PublicType.isInternalPackage(info))
                            .toList());
        });
    }

    /** Without it, compilers warn in the programs of users. */
    @Test
    void shouldBringTheAnnotationAlong() {
        assertThat(TYPES.stream().map(PublicType::module).distinct())
                .allSatisfy(module -> assertThat(SpringModules.read(module.resolve("pom.xml")))
                        .as("%s/pom.xml", module)
                        .containsPattern("<artifactId>apiguardian-api</artifactId>\\s*</dependency>"));
    }

    private static List<String> matches(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
