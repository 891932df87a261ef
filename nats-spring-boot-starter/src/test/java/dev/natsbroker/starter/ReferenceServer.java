package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ReservedPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.util.FileSystemUtils;

/** Another server in a process of its own, with JetStream in a temporary folder. */
final class ReferenceServer extends TestServer {

    private final String executable;
    private final List<String> arguments;
    private final Path folder = Files.createTempDirectory("starter-suite");
    private final ReservedPort reserved = new ReservedPort();
    private final int port = reserved.number();
    private Process process;

    ReferenceServer(String executable, String... arguments) throws IOException {
        this.executable = executable;
        this.arguments = List.of(arguments);
        this.process = launch();
    }

    private Process launch() throws IOException {
        Path log = folder.resolve("log");
        ProcessBuilder command = new ProcessBuilder(
                executable,
                "-a",
                "127.0.0.1",
                "-p",
                Integer.toString(port),
                "-js",
                "-sd",
                folder.resolve("js").toString());
        command.command().addAll(arguments);
        if (Boolean.getBoolean(BrokerFixture.ACK_V2) && arguments.isEmpty()) {
            Path flags = Files.writeString(
                    folder.resolve("nats.conf"), "feature_flags { " + BrokerFixture.ACK_V2 + ": true }");
            command.command().addAll(List.of("-c", flags.toString()));
        }
        Process started = command.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        await().until(() -> {
            if (!started.isAlive()) {
                throw new IllegalStateException(executable + " ended: " + Files.readString(log));
            }
            return answers();
        });
        return started;
    }

    private boolean answers() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.getInputStream().read() == 'I';
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    String url() {
        return "nats://127.0.0.1:" + port;
    }

    @Override
    void stop() {
        process.destroy();
        try {
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    void start() {
        try {
            process = launch();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stop();
        reserved.close();
        try {
            FileSystemUtils.deleteRecursively(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
