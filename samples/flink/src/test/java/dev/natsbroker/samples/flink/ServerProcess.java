package dev.natsbroker.samples.flink;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** A server that can be killed, and started again with its store and its port. */
final class ServerProcess implements AutoCloseable {
    private final Path folder;
    private String port = "-1";
    private Process process;

    ServerProcess(Path folder) {
        this.folder = folder;
    }

    void start() throws IOException {
        String launcher = Objects.requireNonNull(
                System.getProperty("test.server"), "-Dtest.server must name the server's launcher");
        Path log = folder.resolve("log");
        process = new ProcessBuilder(launcher, "-a", "127.0.0.1", "-p", port, "-js", "-sd", folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        port = await().until(() -> Files.readString(log), text -> text.contains("Server is ready"))
                .replaceFirst("(?s).*client connections on 127.0.0.1:(\\d+).*", "$1");
    }

    String url() {
        return "nats://127.0.0.1:" + port;
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }
}
