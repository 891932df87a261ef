package dev.natsbroker.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The flight recorder sees each sync of the JVM, also those of libraries. */
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
@Tag("full")
class SyncsTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"MEMORY, 1", "FOLDER, 1", "MEMORY, 3", "FOLDER, 3"})
    void shouldNotSyncAStoreThatWillBeDeleted(JetStreamStore store, int servers) throws Exception {
        // Ratis syncs a group's members after each election, and has no setting against that.
        assertThat(syncedBy(store, servers, "")).allMatch(path -> path.contains("raft-meta.conf"));
        assertThat(EmbeddedSettings.MEMORY).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldSyncAStoreThatTheTestNames(int servers) throws Exception {
        assertThat(syncedBy(JetStreamStore.FOLDER, servers, "jetstream { store_dir: '" + folder + "' }"))
                .anyMatch(path -> path.contains("lane-"));
    }

    private List<String> syncedBy(JetStreamStore store, int servers, String config) throws Exception {
        Path events = folder.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            storeAMessage(new EmbeddedSettings(0, config, false, store, false, servers));
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events).stream()
                .map(event -> String.valueOf(event.getString("path")))
                .toList();
    }

    private static void storeAMessage(EmbeddedSettings settings) throws Exception {
        try (TestBroker broker = TestBroker.start(settings.options(), false, settings.servers());
                Connection nats = SlowMachine.connect(broker.broker())) {
            SlowMachine.management(nats)
                    .addStream(StreamConfiguration.builder()
                            .name("ORDERS")
                            .replicas(settings.servers())
                            .build());
            SlowMachine.jetStream(nats).publish("ORDERS", new byte[1]);
        }
    }
}
