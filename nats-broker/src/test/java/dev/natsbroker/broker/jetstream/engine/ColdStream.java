package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A server with the stream S on {@code s.>}, whose small segments have to be read from the disk after a restart. */
final class ColdStream {
    final List<EngineLife.Heard> heard = new ArrayList<>();
    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final EngineLife.Shape shape;
    SimulatedDisk disk = new SimulatedDisk(1);
    EngineLife server;
    private int requests;

    ColdStream(String settings) throws IOException {
        this(shapeWith(DiskIndexOptions.DEFAULT), settings);
    }

    /** @param settings members of the configuration, each after a comma */
    ColdStream(EngineLife.Shape shape, String settings) throws IOException {
        this.shape = shape;
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        start();
        assertThat(api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>'],'allow_direct':true" + settings + "}"))
                .doesNotContain("error");
    }

    static EngineLife.Shape shapeWith(DiskIndexOptions indexes) {
        return new EngineLife.Shape(
                1,
                true,
                new JournalOptions(1 << 16, 1 << 13, 1 << 12, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
                new FileStoreOptions(1024, 512, 1 << 20, 2, indexes));
    }

    void start() throws IOException {
        server = new EngineLife(disk, clock, shape, 1, heard::add);
        server.start();
    }

    void stop() {
        server.stop();
        disk = disk.image(false);
    }

    void restart() throws IOException {
        stop();
        start();
    }

    void killAndStart() throws IOException {
        server.close();
        disk = disk.image(false);
        start();
    }

    /** Publishes {@code value-N;} to {@code s.N} with the id N, from 1 on. */
    void fill(int count) {
        for (int i = 1; i <= count; i++) {
            ask("s." + i, "Nats-Msg-Id: " + i, valueOf(i));
        }
    }

    static String valueOf(int number) {
        return "value-" + number + ';';
    }

    /** The headers and payloads of the answers so far. */
    String ask(String subject, String header, String payload) {
        String reply = "_R." + ++requests;
        int before = heard.size();
        server.publish(subject, reply, header.isEmpty() ? "" : "NATS/1.0\r\n" + header + "\r\n\r\n", payload);
        server.settle();
        return String.join(
                "",
                heard.stream()
                        .skip(before)
                        .filter(each -> each.subject().equals(reply))
                        .map(each -> each.headers() + each.payload())
                        .toList());
    }

    String api(String endpoint, String json) {
        return ask("$JS.API." + endpoint, "", json.replace('\'', '"'));
    }

    String addConsumer(String settings) {
        return api(
                "CONSUMER.CREATE.S.C",
                "{'stream_name':'S','config':{'durable_name':'C','ack_policy':'explicit'" + settings + "}}");
    }

    List<String> delivered() {
        return heard.stream()
                .filter(each -> each.reply() != null)
                .map(EngineLife.Heard::payload)
                .toList();
    }

    void pass(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            clock.advance(Duration.ofMillis(500));
            server.settle();
        }
    }

    /** Changes a bit of this text in the files of messages; returns the file. */
    Path damage(String text) throws IOException {
        for (Path path : disk.files(file -> file.toString().contains("msgs"))) {
            int at = new String(disk.read(path), StandardCharsets.ISO_8859_1).indexOf(text);
            if (at >= 0) {
                disk.flipBit(path, at, 0);
                return path;
            }
        }
        throw new AssertionError("No file has " + text);
    }
}
