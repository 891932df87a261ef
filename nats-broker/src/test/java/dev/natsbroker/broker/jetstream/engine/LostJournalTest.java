package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Somebody has deleted the journal, or forgotten it in a backup. */
class LostJournalTest {
    private static final EngineLife.Shape SHAPE =
            new EngineLife.Shape(1, true, JournalOptions.DEFAULTS, FileStoreOptions.DEFAULT);

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();

    private EngineLife start(SimulatedDisk disk) throws IOException {
        EngineLife server = new EngineLife(disk, clock, SHAPE, 1, heard::add);
        server.start();
        return server;
    }

    private String ask(EngineLife server, String subject, String payload) {
        heard.clear();
        server.publish(subject, "_R.1", "", payload);
        server.settle();
        return heard.isEmpty() ? "no answer" : heard.get(0).payload();
    }

    @Test
    void shouldSaySoAndServeWhatIsThere() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(1);
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        EngineLife before = start(disk);
        ask(before, "$JS.API.STREAM.CREATE.A", "{\"name\":\"A\",\"subjects\":[\"a\"],\"storage\":\"file\"}");
        assertThat(ask(before, "a", "1")).contains("\"seq\":1");
        before.stop();
        SimulatedDisk left = disk.image(false);
        Path journal = EngineLife.STORE.resolve("jetstream/journal");
        for (Path file : left.files(path -> path.startsWith(journal)).stream()
                .sorted(Comparator.reverseOrder())
                .toList()) {
            left.delete(file);
        }
        left.delete(journal.resolve("lane-0"));
        left.delete(journal);

        EngineLife server = start(left);

        assertThat(server.log).anyMatch(line -> line.startsWith("ERROR") && line.contains(journal + " is missing"));
        assertThat(ask(server, "a", "2")).matches(".*\"seq\":\\d{7}.*"); // others may have seen those before
        assertThat(ask(server, "$JS.API.STREAM.CREATE.A", "{\"name\":\"A\",\"subjects\":[\"a\"],\"storage\":\"file\"}"))
                .contains("\"messages\":2");
        assertThat(ask(server, "$JS.API.STREAM.PURGE.A", "")).contains("\"purged\":2");
    }
}
