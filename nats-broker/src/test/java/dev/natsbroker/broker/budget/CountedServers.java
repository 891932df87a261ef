package dev.natsbroker.broker.budget;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;

/** One server or a cluster in a JVM of their own, so that nothing else is counted: see {@link CountingMain}. */
final class CountedServers implements AutoCloseable {
    private final Process process;
    private final PrintStream commands;
    private final BufferedReader answers;

    /** What the process has done so far; {@code written} is the mean of its servers. */
    record Counts(long allocated, long written, long syncs, long calls) {}

    /** Without the optimizing compiler no escape analysis removes allocations, which would depend on when it gets to a method. */
    CountedServers(Path folder, int count, int processors) throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:MarkSweepAlwaysCompactCount=1",
                        "-XX:ActiveProcessorCount=" + processors,
                        "-Xmx1g",
                        "-Dio.netty.leakDetection.level=disabled",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CountingMain.class.getName(),
                        folder.toString(),
                        String.valueOf(count))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        commands = new PrintStream(process.getOutputStream(), true, UTF_8);
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
    }

    /** The client port of the server whose name is {@code S} and this number. */
    int port(int number) throws IOException {
        return (int) ask("ports")[number];
    }

    Counts counts() throws IOException {
        long[] values = ask("counts");
        return new Counts(values[0], values[1], values[2], values[3]);
    }

    /** The live heap beyond that before the start. */
    long heapBytes() throws IOException {
        return ask("heap")[0];
    }

    private long[] ask(String command) throws IOException {
        commands.println(command);
        String answer = Objects.requireNonNull(answers.readLine(), "The servers have ended");
        return Arrays.stream(answer.split(" ")).mapToLong(Long::parseLong).toArray();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
