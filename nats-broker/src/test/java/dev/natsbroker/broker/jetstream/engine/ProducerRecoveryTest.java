package dev.natsbroker.broker.jetstream.engine;

import static dev.natsbroker.broker.jetstream.stream.TestProducer.FALLBACK_ID;
import static dev.natsbroker.broker.jetstream.stream.TestProducer.OPEN;
import static dev.natsbroker.broker.jetstream.stream.TestProducer.REPEAT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.stream.TestProducer;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A single server remembers its producers exactly as far as its messages, or says that it does not. */
@Tag("full")
class ProducerRecoveryTest {
    private static final EngineLife.Shape SHAPE =
            new EngineLife.Shape(1, true, JournalOptions.DEFAULTS, FileStoreOptions.DEFAULT);

    @Sweep(value = 10, varied = 4)
    void shouldStoreEachNumberOnceThroughKillsAndPowerFailures(long seed) throws IOException {
        CrashingServer server = new CrashingServer(seed, seed % 3 == 0);

        new ProducerModel(server, server.random).run(List.of(1));

        server.stop();
    }

    @Nested
    class WithTwoMessages {
        private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
        private final List<EngineLife.Heard> heard = new ArrayList<>();
        private final TestProducer producer = new TestProducer("_R.", 1);
        private EngineLife server;

        @BeforeEach
        void publish() throws IOException {
            SimulatedDisk disk = new SimulatedDisk(1);
            disk.createDirectories(EngineLife.STORE);
            disk.syncDirectory(EngineLife.STORE.getParent());
            start(disk);
            ask("$JS.API.STREAM.CREATE.s", "_R.1", "", "{\"name\":\"s\"}");
            producer.opened(ask("s", producer.open(), "", ""));
            send(2, 0, 0);
        }

        private void start(SimulatedDisk disk) throws IOException {
            server = new EngineLife(disk, clock, SHAPE, 1, heard::add);
            server.start();
        }

        private SimulatedDisk stop() {
            server.stop();
            return server.disk.image(false);
        }

        private String ask(String subject, String reply, String headers, String payload) {
            heard.clear();
            server.publish(subject, reply, headers, payload);
            server.settle();
            return heard.get(0).payload();
        }

        private String send(long number, long behind, int flags) {
            return ask("s", producer.reply(number, behind, flags), "", "");
        }

        private List<Path> tables(SimulatedDisk disk) {
            return disk.files(path -> path.toString().endsWith(".producers"));
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void shouldRememberThemAfterAPurgeBeyondTheEnd(boolean losesPower) throws IOException {
            start(stop());
            ask("$JS.API.STREAM.PURGE.s", "_R.1", "", "{\"seq\":100}");

            start(losesPower ? server.disk.image(true) : stop());

            assertThat(send(2, 0, REPEAT)).contains("\"seq\":2,\"ordered\":true");
            assertThat(send(3, 1, REPEAT)).contains("\"seq\":100,\"ordered\":true");
            assertThat(ask("$JS.API.STREAM.INFO.s", "_R.1", "", "")).contains("\"messages\":1,");
            assertThat(tables(stop())).hasSize(1);
        }

        @Test
        void shouldRememberAProducerWhoseFirstMessageWasADuplicate() throws IOException {
            String id = "NATS/1.0\r\nNats-Msg-Id: one\r\n\r\n";
            TestProducer second = new TestProducer("_R.", 2);
            ask("s", "_R.1", id, "");
            second.opened(ask("s", second.open(), id, ""));

            start(server.disk.image(true));

            assertThat(ask("s", second.reply(2, 0, REPEAT), "", "")).contains("\"seq\":4,\"ordered\":true");
        }

        @Test
        void shouldLogNothingForARepeatOfSuchAFirstMessage() {
            String id = "NATS/1.0\r\nNats-Msg-Id: one\r\n\r\n";
            TestProducer second = new TestProducer("_R.", 2);
            ask("s", "_R.1", id, "");
            String first = ask("s", second.open(), id, "");
            long operations = server.disk.operations();

            assertThat(ask("s", second.open(), id, "")).isEqualTo(first);
            assertThat(server.disk.operations()).isEqualTo(operations);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void shouldKeepAFallbackIdLongerThanTheSecret(boolean losesPower) throws IOException {
            String id = "NATS/1.0\r\nNats-Msg-Id: one\r\n\r\n";
            TestProducer second = new TestProducer("_R.", 2);
            ask("s", second.reply(1, 0, OPEN | FALLBACK_ID), id, "");
            start(losesPower ? server.disk.image(true) : stop());
            SimulatedDisk disk = stop();
            disk.flipRandomBit(tables(disk).get(0));

            start(disk);

            assertThat(ask("s", second.reply(1, 0, OPEN | REPEAT | FALLBACK_ID), id, ""))
                    .contains("\"seq\":3,\"duplicate\": true");
        }

        @Test
        void shouldNotReturnToAnEarlierTableThatACrashHasLeft() throws IOException {
            SimulatedDisk disk = stop();
            Path table = tables(disk).get(0);
            byte[] earlier = disk.read(table);
            start(disk);
            server.withStore("s", store -> store.producers().replace(new byte[0]));
            disk = stop();
            try (DiskFile file = disk.open(table)) {
                file.write(ByteBuffer.wrap(earlier), 0);
            }

            start(disk);

            assertThat(server.log).noneMatch(line -> line.contains("what the producers have stored"));
            assertThat(send(3, 0, 0)).isEqualTo("{\"stream\":\"s\",\"seq\":3}");
        }

        @Test
        void shouldRefuseRepeatsIfTheJournalHasLostWhoseAMessageIs() throws IOException {
            ask("s", "_R.1", "", "of another publisher");
            SimulatedDisk disk = server.disk.image(false);
            for (Path path : disk.files(file -> file.toString().endsWith(".journal"))) {
                int at = new String(disk.read(path), StandardCharsets.ISO_8859_1).indexOf("of another publisher");
                try (DiskFile file = disk.open(path)) {
                    file.write(ByteBuffer.allocate(at < 0 ? 0 : 26), Math.max(0, at - 72)); // the end of the run
                }
            }

            start(disk);

            assertThat(send(3, 0, REPEAT)).contains("11003");
            assertThat(send(4, 0, 0)).contains("\"ordered\":true");
        }

        @Test
        void shouldRefuseRepeatsIfAnOlderReleaseHasRunInBetween() throws IOException {
            SimulatedDisk disk = stop();
            Path table = tables(disk).get(0);
            byte[] stale = disk.read(table);
            start(disk);
            send(3, 0, 0);
            disk = stop();
            disk.delete(tables(disk).get(0));
            try (DiskFile file = disk.open(table)) {
                file.write(ByteBuffer.wrap(stale), 0);
            }

            start(disk);

            assertThat(send(3, 0, REPEAT)).contains("11003");
        }

        @Test
        void shouldPromiseNothingIfTheTableIsDamaged() throws IOException {
            SimulatedDisk disk = stop();
            disk.flipRandomBit(tables(disk).get(0));

            start(disk);

            assertThat(server.log).anyMatch(line -> line.contains("what the producers have stored"));
            assertThat(send(3, 0, 0)).isEqualTo("{\"stream\":\"s\",\"seq\":3}");
        }
    }
}
