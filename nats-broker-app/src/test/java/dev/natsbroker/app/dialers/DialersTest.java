package dev.natsbroker.app.dialers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Crosses each {@link Dialer} with each {@link Address} and each kind of {@link Tls}. The cells run in a child JVM with a network and a hosts
 * file of its own, where the default ports are free and no name server can be reached.
 */
@Tag("full")
@Tag("executable")
@EnabledOnOs(OS.LINUX)
class DialersTest {
    private static final String ISOLATED =
            "unshare --map-root-user --mount --net sh -ec 'ip link set lo up; mount --bind hosts /etc/hosts;"
                    + " mount --bind resolv.conf /etc/resolv.conf; exec \"$@\"' sh \"$@\"";

    private static final Path LOG = Path.of("target", "dialers.log");

    @TestFactory
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    Stream<DynamicTest> shouldReachEachAddressAndSendNothingToAnUnverifiedServer(@TempDir Path folder)
            throws Exception {
        Files.writeString(folder.resolve("hosts"), Address.HOSTS_FILE);
        Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        assumeTrue(isolated(folder, "openssl", "version") == 0, "needs namespaces, iproute2 and OpenSSL");

        int status = isolated(
                folder,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // Spring Boot would set up Logback, which is on this class path without being SLF4J's provider.
                "-Dorg.springframework.boot.logging.LoggingSystem=none",
                "-Dtest.cells=" + System.getProperty("test.cells", ""),
                "-cp",
                System.getProperty("java.class.path"),
                Cell.class.getName());

        assertThat(status).as("the status of the child; see %s", LOG).isZero();
        return Cell.selected().stream()
                .map(cell -> dynamicTest(
                        cell.name(),
                        () -> assertThat(Files.readString(folder.resolve(cell.name())))
                                .as("what the server has received in %s; see %s", cell.name(), LOG)
                                .isEqualTo(cell.expected())));
    }

    private static int isolated(Path folder, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Stream.concat(Stream.of("sh", "-c", "exec " + ISOLATED, "sh"), Stream.of(command))
                                .toList())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(LOG.toFile())
                .start();
        try {
            return process.waitFor(5, TimeUnit.MINUTES) ? process.exitValue() : -1;
        } finally {
            process.destroyForcibly();
        }
    }
}
