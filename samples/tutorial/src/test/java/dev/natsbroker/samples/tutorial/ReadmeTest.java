package dev.natsbroker.samples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.natsbroker.samples.tutorial.Block.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader who types the README's commands sees what it shows. */
@Tag("full")
@Tag("tutorial")
class ReadmeTest {
    private static final Path CLONE = Path.of("../..").toAbsolutePath().normalize();

    @TempDir
    Path folder;

    @Test
    void shouldReadTheStoredMessageBackAlsoAfterAKill() throws IOException {
        List<Command> commands = Block.allOf(Files.readString(CLONE.resolve("README.md"))).stream()
                .filter(block -> block.language().equals("console"))
                .flatMap(block -> block.commands().stream())
                .toList();
        // The check `quick` runs the last one.
        assertThat(commands).extracting(Command::line).hasSize(4).endsWith("mvn -B verify");
        Command server = commands.get(0);
        Command store = commands.get(1);
        Command read = commands.get(2);

        runAndKill(server, store, read);
        runAndKill(server, read);
    }

    private void runAndKill(Command server, Command... clients) throws IOException {
        try (Terminal terminal = new Terminal(folder, CLONE)) {
            terminal.run("cd '%s'".formatted(CLONE));
            terminal.run("export NATS_URL=" + start(server, terminal));
            for (Command client : clients) {
                assertThat(terminal.run(client.line() + " 2>&1"))
                        .as(client.line())
                        .matches(client.output().pattern());
            }
        }
    }

    /** Gives the server a port and a store of its own, and returns its address. */
    private String start(Command server, Terminal terminal) throws IOException {
        Path log = Files.createTempFile(folder, "server", ".log");
        terminal.run("%s -a 127.0.0.1 -p -1 -sd '%s' &>'%s' &".formatted(server.line(), folder.resolve("store"), log));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(Files.readString(log))
                        .containsPattern(server.output().excerpt()));
        return Files.readString(log).replaceFirst("(?s).*client connections on (\\S+).*", "nats://$1");
    }
}
