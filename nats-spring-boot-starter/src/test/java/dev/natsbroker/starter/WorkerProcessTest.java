package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.Subscribe;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application without a web server in a JVM of its own, which ends when nothing keeps it alive. */
@EmbeddedOnly
@Tag("full")
@Tag("applications")
class WorkerProcessTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Worker {
        public static void main(String[] arguments) {
            SpringApplication.run(Worker.class, arguments);
        }

        @Bean
        Jobs jobs() {
            return new Jobs();
        }
    }

    static class Jobs {
        @Subscribe("worker.job")
        String work(String job) {
            return job + " is done";
        }
    }

    @Test
    void shouldWaitForItsServerAtTheStartAndLater() throws Exception {
        try (TestServer server = TestServer.startOwn()) {
            // given
            server.stop();
            Process worker = start(server.url());
            try (BufferedReader log = worker.inputReader(StandardCharsets.UTF_8)) {
                awaitLine(log, "Started Worker");

                // when
                server.start();

                // then
                awaitLine(log, "'default' opened", "'default' connected", "receives from");
                assertThat(ask(server.url())).isEqualTo("tea is done");

                // when it has lost the server
                server.stop();
                awaitLine(log, "disconnected");
                server.start();

                // then
                awaitLine(log, "reconnected");
                assertThat(ask(server.url())).isEqualTo("tea is done");
                assertThat(worker.isAlive()).isTrue();
            } finally {
                worker.destroyForcibly();
            }
        }
    }

    @Test
    void shouldEndAndNotBlameThePropertiesWhenItIsStoppedAtItsStart() throws Exception {
        try (TestServer server = TestServer.startOwn()) {
            // given a worker that waits for its server
            server.stop();
            Process worker = start(server.url(), "--nats.startup=wait", "--nats.startup-timeout=1h");
            try (BufferedReader log = worker.inputReader(StandardCharsets.UTF_8)) {
                awaitLine(log, "trying again");

                // when it gets a SIGTERM
                worker.toHandle().destroy();

                // then
                assertThat(worker.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .as("ended before its timeout")
                        .isTrue();
                assertThat(log.lines())
                        .noneMatch(line -> line.contains("set nats.servers") || line.contains("Check nats."));
            } finally {
                worker.destroyForcibly();
            }
        }
    }

    private static Process start(String url, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Worker.class.getName(),
                "--nats.servers=" + url,
                "--nats.reconnect.delay=100ms",
                "--logging.level.dev.natsbroker=debug"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static void awaitLine(BufferedReader log, String... anyOf) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            all.append(line).append('\n');
            for (String part : anyOf) {
                if (line.contains(part)) {
                    return;
                }
            }
        }
        throw new AssertionError("The worker's JVM has ended by itself; it said\n" + all);
    }

    @SuppressWarnings("try") // closing may be interrupted, as the test may
    private static String ask(String url) throws IOException, InterruptedException {
        try (Connection connection = Nats.connect(
                Options.builder().server(url).connectionTimeout(LIMIT).build())) {
            Message reply = connection.request("worker.job", "tea".getBytes(StandardCharsets.UTF_8), LIMIT);
            return reply == null ? "no reply" : new String(reply.getData(), StandardCharsets.UTF_8);
        }
    }
}
