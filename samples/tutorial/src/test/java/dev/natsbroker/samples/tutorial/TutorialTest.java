package dev.natsbroker.samples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.natsbroker.samples.tutorial.Block.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A reader who follows the tutorial sees what the page shows. The module's README has the rules for its blocks. */
@Tag("full")
@Tag("tutorial")
class TutorialTest {
    private static final Path CLONE = Path.of("../..").toAbsolutePath().normalize();
    private static final Path PAGE = CLONE.resolve("docs/tutorial.md");
    private static final Pattern DEPENDENCY =
            Pattern.compile("<dependency>\\s*<groupId>(.*)</groupId>\\s*<artifactId>(.*)</artifactId>");
    private static final Pattern READING = Pattern.compile("curl (?!.*(--json|-X)).*");

    /** Catches a hang, and leaves a busy machine all the time that it needs, also to start three servers at once. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    @ExtendWith(OutputCaptureExtension.class)
    void shouldSeeWhatThePageShows(@TempDir Path folder, CapturedOutput log) throws Exception {
        List<Block> blocks = Block.allOf(new FreePorts().replaceIn(Files.readString(PAGE)));
        assertThat(blocks).extracting(Block::language).contains("java", "console", "log");

        try (Terminal terminal = new Terminal(folder, CLONE);
                Project project = new Project(folder)) {
            Reader reader = new Reader(project, terminal, log);
            for (Block block : blocks) {
                reader.follow(block);
            }
        }
    }

    @Test
    void shouldRunWithTheDependenciesThatThePageNames() throws IOException {
        assertThat(dependencies(PAGE))
                .filteredOn(dependency -> !dependency.endsWith(":nats-broker-bom"))
                .containsExactlyElementsOf(dependencies(Path.of("pom.xml")).stream()
                        .filter(dependency -> !dependency.endsWith(":junit-platform-launcher"))
                        .toList());
        assertThat(Files.readString(PAGE))
                .containsIgnoringWhitespaces("<artifactId>spring-boot-starter-parent</artifactId><version>"
                        + SpringBootVersion.getVersion() + "</version>");
    }

    private static List<String> dependencies(Path file) throws IOException {
        return DEPENDENCY
                .matcher(Files.readString(file))
                .results()
                .map(dependency -> dependency.group(1) + ":" + dependency.group(2))
                .toList();
    }

    private static final class Reader {
        private final Project project;
        private final Terminal terminal;
        private final CapturedOutput log;

        /** Where the log of the running application begins. */
        private int logStart;

        Reader(Project project, Terminal terminal, CapturedOutput log) {
            this.project = project;
            this.terminal = terminal;
            this.log = log;
        }

        void follow(Block block) throws Exception {
            switch (block.language()) {
                case "bash", "mermaid" -> {}
                case "log" -> awaitInLog(new Shown(block.text()));
                case "console" -> {
                    for (Command command : block.commands()) {
                        type(command);
                    }
                }
                default -> project.write(block.text());
            }
        }

        private void type(Command command) throws Exception {
            switch (command.line()) {
                case "mvn spring-boot:run" -> restart(command);
                case "mvn spring-boot:run -Dspring-boot.run.profiles=cluster" -> restart(command, "cluster");
                case "mvn test" ->
                    assertThat(project.test()).matches(command.output().excerpt());
                default -> {
                    if (READING.matcher(command.line()).matches()) {
                        eventually(() -> run(command));
                    } else {
                        run(command);
                    }
                }
            }
        }

        private void restart(Command command, String... profiles) throws Exception {
            logStart = log.length();
            project.restart(profiles);
            awaitInLog(command.output());
        }

        private void run(Command command) throws IOException {
            assertThat(terminal.run(command.line()))
                    .as(command.line())
                    .matches(command.output().pattern());
        }

        private void awaitInLog(Shown lines) {
            eventually(() -> assertThat(log.getAll().substring(logStart)).containsPattern(lines.excerpt()));
        }

        private static void eventually(ThrowingRunnable assertion) {
            await().atMost(LIMIT).dontCatchUncaughtExceptions().untilAsserted(assertion);
        }
    }
}
