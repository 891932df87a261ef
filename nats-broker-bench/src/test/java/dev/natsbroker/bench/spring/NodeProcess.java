package dev.natsbroker.bench.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The JVM of a {@link Node}, or another program, which can be killed and started again. */
final class NodeProcess {
    private final ProcessBuilder command;
    private final Path log;
    private Process process;

    NodeProcess(Path log, String... arguments) throws IOException {
        this(log, jvm(arguments));
    }

    NodeProcess(Path log, ProcessBuilder program) throws IOException {
        this.log = log;
        command = program.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        start();
    }

    private static ProcessBuilder jvm(String... arguments) {
        ProcessBuilder jvm = ChildJvm.of(System.getProperty("java.class.path"), Node.class, arguments);
        jvm.command().addAll(1, List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms96m", "-Xmx384m"));
        return jvm;
    }

    void start() throws IOException {
        process = command.start();
    }

    long pid() {
        return process.pid();
    }

    boolean hasStarted() {
        return lines().contains(Node.startedLine(pid()));
    }

    private List<String> lines() {
        try {
            return Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Its state and the end of its log, without stack traces. */
    @Override
    public String toString() {
        List<String> lines = lines().stream()
                .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                .toList();
        return "\n" + log.getFileName() + ", " + process + ":\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
    }
}
