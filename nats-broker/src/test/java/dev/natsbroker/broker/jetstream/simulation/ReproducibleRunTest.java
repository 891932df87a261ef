package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.engine.SimulationTrace;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A seed gives the same run in another JVM. Two runs in one JVM would share static seeds and the order of {@code Set.of}.
 *
 * <p>It runs the simulation, producers, and all features on replicas and on one server, in two JVMs. These differ in identity hashes, the order of
 * {@code Set.of} and {@code Map.of}, heap size and time zone. On a difference the test shows the first line that differs, and keeps both traces.
 *
 * <p>The files are not the same byte for byte: the salts of journals, and the keys and nonces of encryption, stay random.
 */
@Tag("full")
class ReproducibleRunTest {
    private static final List<String> FIRST_JVM = List.of("-Xmx512m", "-Duser.timezone=UTC");

    /** Identity hashes count up here, because by default every JVM draws the same ones. Each start salts {@code Set.of} anew. */
    private static final List<String> SECOND_JVM =
            List.of("-Xmx640m", "-Duser.timezone=Asia/Tokyo", "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=3");

    private record Jvm(Process process, Path trace, Path errors) {}

    private final List<Jvm> started = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterEach
    void endJvms() {
        started.forEach(jvm -> jvm.process.destroyForcibly());
    }

    @Sweep(1)
    void shouldTraceTheSameInAnotherJvmOnlyForTheSameSeed(long seed) throws Exception {
        // Several seeds, because they also select the indexes, the blob files and encryption.
        List<String> runs = Stream.of(TracedRuns.Kind.values())
                .map(kind -> kind + ":" + (seed + kind.ordinal()))
                .toList();
        String withOtherSeed = TracedRuns.Kind.CLUSTER + ":" + (seed + 1);
        List<String> all =
                Stream.concat(runs.stream(), Stream.of(withOtherSeed)).toList();

        // One after the other, because a class with real elections may run beside this one.
        Jvm first = start("first", FIRST_JVM, all);
        awaitSuccess(first);
        Jvm second = start("second", SECOND_JVM, all);
        awaitSuccess(second);

        assertSameLines(first.trace, second.trace);
        for (String run : all) {
            assertThat(beginningOf(run, first.trace)).as("the trace of %s", run).hasSizeGreaterThan(100);
        }
        assertThat(beginningOf(withOtherSeed, first.trace)).isNotEqualTo(beginningOf(runs.get(0), first.trace));
    }

    private Jvm start(String name, List<String> options, List<String> runs) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        // Warnings of the JVM would otherwise go into the trace.
        command.addAll(List.of("-Xlog:disable", "-XX:+DisplayVMOutputToStderr"));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-ea"));
        command.add("-D" + SimulationTrace.PROPERTY + "=true");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), TracedRuns.class.getName()));
        command.addAll(runs);
        Path trace = directory.resolve(name + ".trace");
        Path errors = directory.resolve(name + ".errors");
        Process process = new ProcessBuilder(command)
                .redirectOutput(trace.toFile())
                .redirectError(errors.toFile())
                .start();
        Jvm jvm = new Jvm(process, trace, errors);
        started.add(jvm);
        return jvm;
    }

    private static void awaitSuccess(Jvm jvm) throws IOException, InterruptedException {
        assertThat(jvm.process.waitFor())
                .as("the exit status after %s: %s", jvm.trace, Files.readString(jvm.errors))
                .isZero();
    }

    private static void assertSameLines(Path first, Path second) throws IOException {
        try (BufferedReader one = Files.newBufferedReader(first);
                BufferedReader other = Files.newBufferedReader(second)) {
            String run = "";
            String line = "";
            for (int number = 1; line != null; number++) {
                run = line.startsWith(TracedRuns.HEADING) ? line : run;
                line = one.readLine();
                assertThat(other.readLine())
                        .as("%s, line %d of %s and %s", run, number, first, second)
                        .isEqualTo(line);
            }
        }
    }

    private static List<String> beginningOf(String run, Path trace) throws IOException {
        try (Stream<String> lines = Files.lines(trace)) {
            return lines.dropWhile(line -> !line.equals(TracedRuns.HEADING + run))
                    .skip(1)
                    .takeWhile(line -> !line.startsWith(TracedRuns.HEADING))
                    .limit(200)
                    .toList();
        }
    }
}
