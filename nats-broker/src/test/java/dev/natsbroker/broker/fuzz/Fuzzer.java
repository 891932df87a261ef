package dev.natsbroker.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entry points for {@code .ci/fuzz}. Jazzer finds its two by their names, so the tests compile and run without it. */
public final class Fuzzer {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static @Nullable FuzzTarget fuzzed;

    private Fuzzer() {}

    /** Prints the names of the targets. */
    public static void main(String[] arguments) {
        Stream.of(FuzzedParser.values()).map(FuzzedParser::folder).forEach(System.out::println);
    }

    /** Takes the name of a target and the folder of its corpus, to which it adds the seeds and findings. */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        FuzzedParser parser = FuzzedParser.valueOf(arguments[0].toUpperCase(Locale.ROOT));
        Path corpus = Path.of(arguments[1]);
        fuzzed = parser.open();
        for (byte[] seed : fuzzed.seeds().toList()) {
            fuzzed.accepts(seed); // instruments the classes before the time of an input is limited
            Files.write(corpus.resolve("seed-" + Integer.toHexString(Arrays.hashCode(seed))), seed);
        }
        for (Path finding : parser.findings()) {
            Files.copy(finding, corpus.resolve(finding.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (input.length > 0) {
            run(Objects.requireNonNull(fuzzed), input);
        }
    }

    /** Runs an input within its limit of allocation. A first run may exceed that by loading classes. */
    static void run(FuzzTarget target, byte[] input) throws Exception {
        long max = target.allocationMax(input.length);
        if (allocationOf(target, input) > max) {
            assertThat(allocationOf(target, input)).as("allocated bytes").isLessThanOrEqualTo(max);
        }
    }

    private static long allocationOf(FuzzTarget target, byte[] input) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        target.accepts(input);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
