package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A program for a released version runs on this one, both as it was compiled then and compiled again. The programs are the resources
 * {@code VERSION/Program.java}; that they compile against the API in {@code src/api} proves that they could have been written then.
 */
@Tag("full")
class ReleasedProgramsTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path folder;

    @ParameterizedTest(name = "written for {0}, compiled again: {1}")
    @CsvSource({"0.1.0, false", "0.1.0, true", "0.2.0, false", "0.2.0, true"})
    void shouldRun(String release, boolean compiledAgain) throws Exception {
        // given
        Path classes = compile(release, compiledAgain ? CLASS_PATH : classPathOf(release));

        // when
        Map<String, Object> seen = run(classes);

        // then
        assertThat(seen)
                .containsOnly(
                        entry("intercepted", true),
                        entry("connections", 1),
                        entry("metered connections", 1.0),
                        entry("has accounts", true),
                        entry("loops", List.of(0, 1)),
                        entry("counted messages", true),
                        entry("API requests", 1L),
                        entry("API errors of the account", 0L),
                        entry("lanes", 1),
                        entry("failed", false),
                        entry("problems", List.of()),
                        entry("has /varz", true),
                        entry("/healthz", 200),
                        entry("/healthz over HTTP", 200),
                        entry("syslog closed", true));
    }

    @ParameterizedTest(name = "compiled again: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRunAProgramThatUsesTheOptionsOfRelease030(boolean compiledAgain) throws Exception {
        // given
        Path classes = compile("0.3.0", compiledAgain ? CLASS_PATH : classPathOf("0.3.0"));

        // when
        Map<String, Object> seen = run(classes);

        // then
        assertThat(seen)
                .containsOnly(
                        entry("stored before the change of key", 1L),
                        entry("MQTT return code", 0),
                        entry("WebSocket scheme", "ws"),
                        entry("max_payload after a reload", 2048L),
                        entry("used its disk", true),
                        entry("problems", List.of()),
                        entry("rejected without the key", true));
    }

    @ParameterizedTest(name = "compiled again: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRunAProgramThatUsesTheOptionConstantsOfRelease040(boolean compiledAgain) throws Exception {
        // given
        Path classes = compile("0.4.0", compiledAgain ? CLASS_PATH : classPathOf("0.4.0"));

        // when
        Map<String, Object> seen = run(classes);

        // then
        assertThat(seen)
                .containsOnly(
                        entry("default of max_sessions", 1_000_000L),
                        entry("the record has what was set", true),
                        entry("asked for the disk's attachment", true),
                        entry("election_timeout", Duration.ofSeconds(3)),
                        entry("first session accepted", true),
                        entry("second session accepted", false),
                        entry("accepted after a reload", true),
                        entry("rejected out of range", true));
    }

    /** A release that has added nothing to the API has no program. */
    static Stream<Arguments> laterPrograms() {
        return Releases.since("0.5.0").stream()
                .filter(release -> ReleasedProgramsTest.class.getResource(release + "/Program.java") != null)
                .flatMap(release -> Stream.of(Arguments.of(release, false), Arguments.of(release, true)));
    }

    @ParameterizedTest(name = "written for {0}, compiled again: {1}")
    @MethodSource("laterPrograms")
    void shouldMeetEachExpectationOfALaterProgram(String release, boolean compiledAgain) throws Exception {
        // given
        Path classes = compile(release, compiledAgain ? CLASS_PATH : classPathOf(release));

        // when
        Map<String, Object> seen = run(classes);

        // then
        assertThat(seen)
                .isNotEmpty()
                .allSatisfy((expectation, isMet) ->
                        assertThat(isMet).as(expectation).isEqualTo(true));
    }

    /** The released API in place of this module's folders of classes. */
    private static String classPathOf(String release) {
        Stream<String> libraries =
                Stream.of(CLASS_PATH.split(File.pathSeparator)).filter(entry -> entry.endsWith(".jar"));
        return Stream.concat(Stream.of("src/api/nats-broker-" + release + ".jar"), libraries)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private Path compile(String release, String classPath) throws Exception {
        URL resource = Objects.requireNonNull(getClass().getResource(release + "/Program.java"));
        Path classes = Files.createDirectory(folder.resolve("classes"));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        output,
                        output,
                        "-proc:none",
                        "-cp",
                        classPath,
                        "-d",
                        classes.toString(),
                        Path.of(resource.toURI()).toString());
        assertThat(status).as(output.toString(UTF_8)).isZero();
        return classes;
    }

    @SuppressWarnings("unchecked")
    private Map<String, Object> run(Path classes) throws Exception {
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            return (Map<String, Object>)
                    loader.loadClass("Program").getMethod("run", Path.class).invoke(null, folder.resolve("store"));
        }
    }
}
