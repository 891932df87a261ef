package dev.natsbroker.starter.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.broker.NatsBrokerProperties;
import dev.natsbroker.autoconfigure.client.NatsProperties;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** What readers copy from the pages works. */
@Tag("full")
class DocumentationTest {
    private static final String LISTENERS = "nats.jetstream.listeners";

    /** The module that reads these has a test of its page. */
    private static final String SOURCES = "nats.sources";

    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>(.*?)</dependency>");

    @Test
    void shouldHaveJavaThatCompiles(@TempDir Path classes) {
        List<Snippet> snippets = Snippet.all("java").stream()
                .filter(snippet -> !isOfTheTutorial(snippet))
                .toList();

        assertThat(snippets).hasSizeGreaterThan(25);
        assertThat(new JavaSnippets(classes).problems(snippets)).isEmpty();
    }

    @Test
    void shouldHaveYamlThatBinds() {
        List<Snippet> snippets = Snippet.all("yaml");

        assertThat(snippets).isNotEmpty().allSatisfy(snippet -> {
            for (PropertySource<?> document : documents(snippet)) {
                ConfigurationPropertySource all = Objects.requireNonNull(ConfigurationPropertySource.from(document));
                if (!isOfTheTutorial(snippet)) {
                    bind(all, NatsBrokerProperties.PREFIX, NatsBrokerProperties.class);
                }
                ConfigurationPropertySource ofClient = without(without(all, NatsBrokerProperties.PREFIX), SOURCES);
                bind(without(ofClient, LISTENERS), "nats", NatsProperties.class);
                requireKnownListenerKeys(all);
            }
        });
    }

    /**
     * The tutorial's blocks are the files of one application. {@code TutorialTest} among the samples compiles them and starts its
     * broker, which rejects unknown properties.
     */
    private static boolean isOfTheTutorial(Snippet snippet) {
        return snippet.page().endsWith("tutorial.md");
    }

    private static List<PropertySource<?>> documents(Snippet snippet) {
        try {
            return new YamlPropertySourceLoader()
                    .load(
                            snippet.toString(),
                            new ByteArrayResource(snippet.text().getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ConfigurationPropertySource without(ConfigurationPropertySource source, String prefix) {
        ConfigurationPropertyName left = ConfigurationPropertyName.of(prefix);
        return source.filter(name -> !left.equals(name) && !left.isAncestorOf(name));
    }

    /** An id may have dots, so these are not bound as a map. Another test holds the page of properties to the code. */
    private static void requireKnownListenerKeys(ConfigurationPropertySource source) throws IOException {
        List<String> keys = Pattern.compile(Pattern.quote(LISTENERS + ".<id>") + "(\\.[a-z.-]+)")
                .matcher(Files.readString(Path.of("../docs/reference/client-properties.md")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(((IterableConfigurationPropertySource) source).stream())
                .filteredOn(ConfigurationPropertyName.of(LISTENERS)::isAncestorOf)
                .allMatch(name -> keys.stream().anyMatch(name.toString()::endsWith));
    }

    /** Unknown names are errors, also where an application would pass over them. */
    private static void bind(ConfigurationPropertySource source, String prefix, Class<?> type) {
        new Binder(source).bind(prefix, Bindable.of(type), new NoUnboundElementsBindHandler(BindHandler.DEFAULT));
    }

    @Test
    void shouldNameDependenciesThatExist() throws IOException {
        String pom = Files.readString(Path.of("../pom.xml"));
        String version = first(pom, "(?s)<artifactId>nats-broker-parent</artifactId>.*?<version>(.*?)</version>");

        List<Snippet> snippets = Snippet.all("xml");

        assertThat(snippets)
                .isNotEmpty()
                .allSatisfy(snippet -> DEPENDENCY
                        .matcher(snippet.text())
                        .results()
                        .map(dependency -> dependency.group(1))
                        .filter(dependency -> dependency.contains("<groupId>dev.natsbroker</groupId>"))
                        .forEach(dependency -> {
                            assertThat(Path.of("..", first(dependency, "<artifactId>(.*?)</artifactId>"), "pom.xml"))
                                    .exists();
                            if (!snippet.text().contains("nats-broker-bom") || dependency.contains("<version>")) {
                                assertThat(dependency).contains("<version>" + version + "</version>");
                            }
                        }));
    }

    /** A reader's application has Spring Boot's BOM and no other. */
    @Test
    void shouldGiveAVersionWhereSpringBootManagesNone() throws IOException, URISyntaxException {
        String managed = Files.readString(springBootBom());

        assertThat(Snippet.all("xml"))
                .allSatisfy(
                        snippet -> assertThat(DEPENDENCY.matcher(snippet.text()).results())
                                .map(dependency -> dependency.group(1))
                                .filteredOn(dependency -> !dependency.contains("<version>")
                                        && !dependency.contains("<groupId>dev.natsbroker</groupId>"))
                                .map(dependency -> first(dependency, "(<artifactId>.*?</artifactId>)"))
                                .filteredOn(artifact -> !managed.contains(artifact))
                                .as("dependencies that need a version in %s", snippet)
                                .isEmpty());
    }

    /** The build imports it, so it lies beside Spring Boot in the local repository. */
    private static Path springBootBom() throws URISyntaxException {
        String version = SpringBootVersion.getVersion();
        Path jar = Path.of(SpringBootVersion.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return jar.resolveSibling(
                        "../../spring-boot-dependencies/%1$s/spring-boot-dependencies-%1$s.pom".formatted(version))
                .normalize();
    }

    private static String first(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .map((MatchResult result) -> result.group(1))
                .orElseThrow(() -> new AssertionError("No " + pattern + " in " + text));
    }
}
