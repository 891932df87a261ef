package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;

/**
 * A server whose clients do all that leaves something in a store: streams with several segments, a key-value bucket, an object store, a work
 * queue, consumers, ids of messages, and deletions of each kind.
 */
final class SampleStore {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            1,
            true,
            new JournalOptions(1 << 16, 1 << 13, 1 << 12, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(8192, 2048, 1 << 20, 2, DiskIndexOptions.DEFAULT));

    final ManualClock clock;
    private final Random random;
    private final boolean isEncrypted;
    private final List<EngineLife.Heard> delivered = new ArrayList<>();
    private EngineLife server;

    /** Everything that the streams ever held, by its sequence. */
    final Map<String, Map<Long, String>> published = new TreeMap<>();

    /** Starts a server over a store, which may be empty. */
    SampleStore(SimulatedDisk disk, Instant now, long seed) throws IOException {
        this(disk, now, seed, false);
    }

    SampleStore(SimulatedDisk disk, Instant now, long seed, boolean isEncrypted) throws IOException {
        this.isEncrypted = isEncrypted;
        clock = new ManualClock(now);
        random = new Random(seed);
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(Objects.requireNonNull(EngineLife.STORE.getParent()));
        server = start(disk);
    }

    /** Another server at the same time. */
    EngineLife start(SimulatedDisk disk) throws IOException {
        EngineLife started = new EngineLife(disk, clock, SHAPE.encrypted(isEncrypted), 1, delivered::add);
        started.start();
        return started;
    }

    EngineLife server() {
        return server;
    }

    /** Goes on with the disk that a stopped server has left. */
    void restart(SimulatedDisk disk) throws IOException {
        server = start(disk);
    }

    void createStreams() {
        create("LOG", "\"subjects\":[\"log.>\"]");
        create("KV_B", "\"subjects\":[\"$KV.B.>\"],\"max_msgs_per_subject\":1,\"allow_rollup_hdrs\":true");
        create("OBJ_O", "\"subjects\":[\"$O.O.C.>\",\"$O.O.M.>\"],\"discard\":\"new\",\"allow_rollup_hdrs\":true");
        create("WORK", "\"subjects\":[\"work.>\"],\"retention\":\"workqueue\"");
        create("IDLE", "\"subjects\":[\"idle.>\"]");
        publish("IDLE", "idle.a", "", "the only one of this stream " + "i".repeat(40));
        createConsumer("LOG", "C");
        createConsumer("WORK", "W");
    }

    private void create(String name, String config) {
        published.put(name, new TreeMap<>());
        ask("$JS.API.STREAM.CREATE." + name, "{\"name\":\"" + name + "\",\"storage\":\"file\"," + config + "}");
    }

    private void createConsumer(String stream, String name) {
        ask(
                "$JS.API.CONSUMER.CREATE." + stream + "." + name,
                "{\"stream_name\":\"" + stream + "\",\"config\":{\"name\":\"" + name + "\",\"durable_name\":\"" + name
                        + "\",\"ack_policy\":\"explicit\",\"ack_wait\":3600000000000}}");
    }

    private void ask(String subject, String payload) {
        server.publish(subject, "_R.1", "", payload);
        server.settle();
    }

    private void publish(String stream, String subject, String header, String payload) {
        long sequence = publish(server, stream, subject, header, payload);
        Objects.requireNonNull(published.get(stream)).put(sequence, subject + '|' + payload);
    }

    /** Publishes to any server and returns the stream's last sequence then. */
    static long publish(EngineLife to, String stream, String subject, String header, String payload) {
        to.publish(subject, "_R.2", header.isEmpty() ? "" : "NATS/1.0\r\n" + header + "\r\n\r\n", payload);
        to.settle();
        return stream(to, stream).store().lastSequence();
    }

    static Stream stream(EngineLife life, String name) {
        return life.served().snapshot().stream()
                .filter(entry -> entry.name().equals(name))
                .map(entry -> Objects.requireNonNull(entry.stream()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("There is no stream " + name));
    }

    /** Does something with each number. */
    void work(int from, int to) {
        for (int i = from; i < to; i++) {
            String text = i + "; " + "x".repeat(random.nextInt(90));
            publish("LOG", "log." + i % 7, i % 3 == 0 ? "Nats-Msg-Id: id-" + i : "", "log message " + text);
            switch (random.nextInt(5)) {
                case 0 -> publish("KV_B", "$KV.B.key" + random.nextInt(30), "", "value " + text);
                case 1 -> publish("WORK", "work." + i % 3, "", "work " + text);
                case 2 -> publish("OBJ_O", "$O.O.C.nuid" + i / 10, "", "chunk " + text + "y".repeat(200));
                default -> doAnythingElse(i, text);
            }
        }
    }

    private void doAnythingElse(int i, String text) {
        switch (random.nextInt(12)) {
            case 0 -> publish("KV_B", "$KV.B.key" + random.nextInt(30), "KV-Operation: DEL", "deleted " + text);
            case 1 -> publish("OBJ_O", "$O.O.M.name" + i % 4, "Nats-Rollup: sub", "meta " + text);
            case 2 ->
                ask("$JS.API.STREAM.PURGE.OBJ_O", "{\"filter\":\"$O.O.C.nuid" + random.nextInt(i / 10 + 1) + "\"}");
            case 3 -> delete("LOG", 1 + random.nextInt(i + 1));
            case 4, 5 -> consume("LOG", "C");
            case 6, 7, 8 -> consume("WORK", "W");
            default -> clock.advance(Duration.ofSeconds(1));
        }
    }

    private void delete(String name, long sequence) {
        ask(
                "$JS.API.STREAM.MSG.DELETE." + name,
                "{\"seq\":" + sequence + ",\"no_erase\":" + random.nextBoolean() + "}");
    }

    /** Takes messages from a consumer and acknowledges most of them. */
    private void consume(String stream, String consumer) {
        delivered.clear();
        server.publish(
                "$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer,
                "_R.pull",
                "",
                "{\"batch\":12,\"no_wait\":true}");
        server.settle();
        for (EngineLife.Heard message : List.copyOf(delivered)) {
            String reply = message.reply();
            if (reply != null && reply.startsWith("$JS.ACK.") && random.nextInt(4) > 0) {
                server.publish(reply, null, "", "+ACK");
            }
        }
        server.settle();
    }

    static Map<String, ConsumerView> consumers(EngineLife life) {
        Map<String, ConsumerView> all = new TreeMap<>();
        for (StreamEntry entry : life.served().snapshot()) {
            Objects.requireNonNull(entry.consumers())
                    .all()
                    .forEach(each -> all.put(entry.name() + " " + each.name(), ConsumerView.of(each)));
        }
        return all;
    }
}
