package dev.natsbroker.broker.jetstream.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveWriter;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a single server recovers by a restart, or when an account gets JetStream back. */
class EngineRestartTest {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            2,
            true,
            new JournalOptions(1 << 13, 2048, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(4096, 1024, 1 << 16, 2, IndexSizes.TINY));

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private final SimulatedDisk disk = new SimulatedDisk(1);

    private EngineLife start() throws IOException {
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        EngineLife server = startOn(disk);
        for (String name : List.of("A", "B")) {
            ask(server, "$JS.API.STREAM.CREATE." + name, config(name));
        }
        return server;
    }

    private EngineLife startOn(SimulatedDisk files) throws IOException {
        EngineLife server = new EngineLife(files, clock, SHAPE, 1, heard::add);
        server.start();
        return server;
    }

    private static String config(String name) {
        return "{\"name\":\"" + name + "\",\"subjects\":[\"" + name + "\"],\"storage\":\"file\"}";
    }

    private String ask(EngineLife server, String subject, String payload) {
        heard.clear();
        server.publish(subject, "_R.1", "", payload);
        server.settle();
        return heard.isEmpty() ? "" : heard.get(0).payload();
    }

    @Test
    void shouldContinueTheStreamsOfAnAccountThatHasLostJetStream() throws IOException {
        // given
        EngineLife server = start();
        ask(server, "A", "a1");
        ask(server, "B", "b1");
        server.disable();
        assertThat(ask(server, "$JS.API.STREAM.CREATE.A", config("A"))).contains("10039");
        SimulatedDisk whileDisabled = disk.copy();

        // when
        server.enable();

        // then
        for (EngineLife each : List.of(server, startOn(whileDisabled))) {
            assertThat(ask(each, "A", "a2")).contains("\"seq\":2");
            assertThat(ask(each, "B", "b2")).contains("\"seq\":2");
        }
    }

    @Test
    void shouldKeepARestoredStreamAfterAPowerCutDespiteASyncInterval() throws IOException {
        restoreWithASyncInterval();

        assertThat(ask(startOn(disk.image(true)), "$JS.API.STREAM.INFO.A", "")).contains("\"messages\":1,");
    }

    @Test
    void shouldKeepARestoredStreamWhoseJournalIsLost() throws IOException {
        restoreWithASyncInterval().settle();
        SimulatedDisk image = disk.image(true);

        Folders.remove(image, EngineLife.STORE.resolve("jetstream/journal"));

        assertThat(ask(startOn(image), "$JS.API.STREAM.INFO.A", "")).contains("\"messages\":1,");
    }

    private EngineLife restoreWithASyncInterval() throws IOException {
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        JournalOptions neverFull =
                new JournalOptions(1 << 20, 2048, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1));
        EngineLife.Shape lazy = new EngineLife.Shape(2, false, neverFull, SHAPE.files());
        EngineLife server = new EngineLife(disk, clock, lazy, 1, heard::add);
        server.start();
        ArchiveWriter archive = new ArchiveWriter();
        archive.add(new ArchiveEntry(new byte[] {'A'}, 1, 1, new byte[0], new byte[100]));
        archive.end();
        String chunks = GoJson.tree(ask(server, "$JS.API.STREAM.RESTORE.A", "{\"config\":" + config("A") + "}")
                        .getBytes(UTF_8))
                .path("deliver_subject")
                .asString();
        server.publish(chunks, "_R.1", "", archive.take());
        server.settle();
        assertThat(ask(server, chunks, "")).contains("\"messages\":1,");
        return server;
    }

    @Test
    void shouldRecoverWhatWasDurableWhenTheJournalHasFailed() throws IOException {
        // given
        EngineLife server = start();
        for (int i = 1; i <= 5; i++) {
            ask(server, "A", "a" + i);
        }
        disk.failForce(1);
        assertThat(ask(server, "A", "lost")).contains("\"err_code\":10077");
        assertThat(server.hasFailed()).isTrue();
        assertThat(ask(server, "$JS.API.STREAM.PURGE.A", "")).contains("\"err_code\":10077");
        assertThat(ask(server, "B", "b1")).contains("\"seq\":1");

        // when
        EngineLife next = startOn(disk.image(true));

        // then
        assertThat(next.hasFailed()).isFalse();
        assertThat(ask(next, "A", "a6"))
                .containsAnyOf("\"seq\":6", "\"seq\":7"); // what was refused may have been written
        assertThat(ask(next, "$JS.API.STREAM.MSG.GET.A", "{\"seq\":5}")).contains("\"seq\":5");
    }
}
