package dev.natsbroker.app.upgrade.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ChangedTestsTest {
    private static final String SOURCES = "/src/test/java/dev/natsbroker/former/";
    private static final List<String> ALL = List.of("ManualTest", "PlainTest", "ResourceTest", "SweepTest");

    @TempDir
    private static Path release;

    @BeforeAll
    static void compileTheRelease() throws IOException {
        compile("shared", "class Seeds { static class Range {} } class Sweep { Seeds.Range range; }");
        String tests = """
                class PlainTest {}
                class Guard {}
                @org.springframework.stereotype.Component class Listener {}
                class Fixture { Sweep sweep; }
                class SweepTest { class Nested { Fixture fixture; } }
                class ResourceTest { String file = "stores/kept.zip"; }
                class ManualTest { String page = "../manual/index.txt"; }
                """;
        compile("module", tests);
        compile("samples/orders", tests);
        Path services = Files.createDirectories(release.resolve("module/target/test-classes/META-INF/services"));
        Files.writeString(services.resolve("Extension"), "dev.natsbroker.former.Guard");
    }

    @Test
    void shouldTakeOnlyTheReadersOfOtherFoldersIfOnlyMainCodeHasChanged() throws IOException {
        assertThat(changed("module", "module/src/main/java/Server.java", "shared/src/test/resources/other.txt"))
                .containsExactly("ManualTest");
    }

    @Test
    void shouldTakeATestWhoseSourceHasChanged() throws IOException {
        assertThat(changed("module", "module" + SOURCES + "PlainTest.java")).containsExactly("ManualTest", "PlainTest");
    }

    @Test
    void shouldFollowFixturesIntoOtherModules() throws IOException {
        for (String module : List.of("module", "samples/orders")) {
            assertThat(changed(module, "shared" + SOURCES + "Seeds.java")).containsExactly("ManualTest", "SweepTest");
        }
    }

    @Test
    void shouldTakeTheTestsThatNameAChangedFile() throws IOException {
        assertThat(changed("module", "module/src/test/resources/stores/kept.zip"))
                .containsExactly("ManualTest", "ResourceTest");
    }

    @Test
    void shouldTakeAllTestsIfNoneNamesAChangedFile() throws IOException {
        assertThat(changed("module", "module/src/test/resources/application.yaml"))
                .isEqualTo(ALL);
    }

    @Test
    void shouldTakeAllTestsIfAFixtureIsFoundByScanningOrAsAService() throws IOException {
        assertThat(changed("module", "module" + SOURCES + "Listener.java")).isEqualTo(ALL);
        assertThat(changed("module", "module" + SOURCES + "Guard.java")).isEqualTo(ALL);
    }

    @Test
    void shouldTakeAllTestsOfASampleWhoseMainCodeHasChanged() throws IOException {
        assertThat(changed("samples/orders", "samples/orders/src/main/java/Orders.java"))
                .isEqualTo(ALL);
    }

    private static List<String> changed(String module, String... files) throws IOException {
        ChangedTests tests = new ChangedTests(
                release.resolve(module), Stream.of(files).map(release::resolve).toList());
        return ALL.stream()
                .filter(name -> tests.contains("dev.natsbroker.former." + name))
                .toList();
    }

    private static void compile(String module, String types) throws IOException {
        Path source = Files.writeString(release.resolve("Source.java"), "package dev.natsbroker.former; " + types);
        String classes = release.resolve(module + "/target/test-classes").toString();
        String shared = release.resolve("shared/target/test-classes")
                + File.pathSeparator
                + System.getProperty("java.class.path");
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", shared, "-d", classes, source.toString());
        assertThat(status).as("the compiler's status").isZero();
    }
}
