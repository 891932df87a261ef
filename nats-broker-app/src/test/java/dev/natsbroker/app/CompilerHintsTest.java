package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The JVM ignores a hint that names nothing, so a renaming would only make the server slower. */
class CompilerHintsTest {
    private final ClassLoader loader = getClass().getClassLoader();

    static Stream<String> hintsOnOurCode() throws IOException {
        return Files.readAllLines(Path.of("src/jvm/compiler-hints")).stream()
                .filter(line -> line.contains("inline dev.natsbroker."))
                .map(line -> line.substring(line.indexOf(' ') + 1));
    }

    @ParameterizedTest
    @MethodSource("hintsOnOurCode")
    void shouldNameWhatExists(String hint) throws ClassNotFoundException {
        String[] names = hint.split("::", 2);
        String type = names[0].replace("*", "");
        if (type.endsWith(".")) {
            assertThat(loader.getResource(type.replace('.', '/'))).isNotNull();
        } else {
            assertThat(Class.forName(type, false, loader).getDeclaredMethods())
                    .extracting(Method::getName)
                    .anyMatch(name -> name.matches(names[1].replace("*", ".*")));
        }
    }
}
