package dev.natsbroker.broker.server.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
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

    private final Queue<String> log = new ConcurrentLinkedQueue<>();

    private void storeAMessage(Path store) throws InterruptedException {
        NatsBroker broker = NatsBroker.builder()
                .options(BrokerOptions.builder()
                        .host("127.0.0.1")
                        .port(0)
                        .jetStream(js -> js.enabled(true).storeDirectory(store))
                        .build())
                .log(new ServerLog() {
                    @Override
                    public boolean isEnabled(Level level) {
                        return level == Level.WARN;
                    }

                    @Override
                    public void write(Level level, String line) {
                        log.add(line);
                    }
                })
                .start();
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

        assertThat(modeOf(data)).isEqualTo("rwxrwx---");
        assertThat(modeOf(folder)).isEqualTo("rwxrwxr-x");
        assertThat(log).anySatisfy(line -> assertThat(line).contains(data.toString(), "from 0775 to 0770"));
    }

    @Test
    void shouldLeaveAStoreOpenToItsGroup() throws Exception {
        Path data = Files.setAttribute(open(folder.resolve("jetstream")), "unix:mode", 02755);
        storeAMessage(folder);
        assertThat(Integer.toOctalString((int) Files.getAttribute(data, "unix:mode")))
                .endsWith("2750");

        Path closed = Files.setAttribute(open(folder.resolve("other/jetstream")), "unix:mode", 0750);
        log.clear();
        storeAMessage(folder.resolve("other"));

        assertThat(modeOf(closed)).isEqualTo("rwxr-x---");
        assertThat(log).noneMatch(line -> line.contains("0750"));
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
