package dev.natsbroker.broker.server.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Only the server's user can read the store. */
@Tag("full")
@DisabledOnOs(OS.WINDOWS)
class PrivateStoreTest {
    @TempDir
    private Path folder;

    private static void storeAMessage(Path store) throws InterruptedException {
        NatsBroker broker = NatsBroker.start(BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(js -> js.enabled(true).storeDirectory(store))
                .build());
        try (RawClient client = RawClient.connect(broker.port())) {
            String stream = "{\"name\":\"S\"}";
            client.send("SUB r 1\r\nPUB $JS.API.STREAM.CREATE.S r " + stream.length() + "\r\n" + stream + "\r\n");
            assertThat(client.readLine() + client.readLine()).contains("did_create");
            client.send("PUB S r 2\r\nhi\r\n");
            assertThat(client.readLine() + client.readLine()).contains("\"seq\":1");
        } finally {
            broker.stop();
            assertThat(broker.awaitStopped(Await.LIMIT)).isTrue();
        }
    }

    private static String modeOf(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static Path open(Path directory) throws IOException {
        return Files.setPosixFilePermissions(
                Files.createDirectories(directory), PosixFilePermissions.fromString("rwxrwxr-x"));
    }

    @Test
    void shouldCreateEverythingForItsOwnerAlone() throws Exception {
        Path store = folder.resolve("new");

        storeAMessage(store);

        try (Stream<Path> paths = Files.walk(store)) {
            for (Path path : paths.toList()) {
                assertThat(modeOf(path)).as("%s", path).isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
            }
        }
    }

    /** Kubernetes compares the mode of a volume's root with the pod's fsGroup. */
    @Test
    void shouldCloseAnExistingStoreButNotTheDirectoryAroundIt() throws Exception {
        Path data = open(open(folder).resolve("jetstream"));

        storeAMessage(folder);

        assertThat(modeOf(data)).isEqualTo("rwx------");
        assertThat(modeOf(folder)).isEqualTo("rwxrwxr-x");
    }

    @Test
    void shouldLeaveTheDirectoryOfAnotherUserAsItIs() throws Exception {
        Path data = open(folder.resolve("jetstream"));
        try {
            Files.setAttribute(data, "unix:uid", 54_321);
        } catch (IOException e) {
            abort("Only root can give a directory away");
        }

        storeAMessage(folder);

        assertThat(modeOf(data)).isEqualTo("rwxrwxr-x");
    }
}
