package dev.natsbroker.broker.release;

import static dev.natsbroker.broker.release.StoreContents.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Has a release write the stores for {@link ReleasedStoresTest}. The arguments are its launcher and the folder for the ZIP files.
 * Half of the work is followed by a restart, so that a killed server leaves both checkpoints and a journal. A takeover needs
 * {@code -Dtest.nats-server}.
 */
final class StoreRecorder implements AutoCloseable {
    static final String CONTENTS = "contents.txt";

    /** A change of leader would fail a publish, which cannot be repeated because the tests know each sequence. */
    private static final String STEADY_LEADERS = " election_timeout: '5s', return_leaders: false,";

    private final Path launcher;
    private final StoreKind kind;
    private final int count;
    private final Path folder = Files.createTempDirectory("store-recorder");
    private final Path stores = folder.resolve("stores");
    private final List<Process> servers = new ArrayList<>();

    StoreRecorder(Path launcher, StoreKind kind) throws IOException {
        this.launcher = launcher;
        this.kind = kind;
        this.count = kind.servers();
    }

    public static void main(String[] arguments) throws Exception {
        Files.createDirectories(Path.of(arguments[1]));
        for (StoreKind kind : StoreKind.recorded()) {
            try (StoreRecorder recorder = new StoreRecorder(Path.of(arguments[0]), kind)) {
                recorder.write();
                recorder.zip(Path.of(arguments[1], kind.fileName()));
            }
        }
    }

    /** The folder with the store of each server. */
    Path stores() {
        return stores;
    }

    void write() throws Exception {
        List<String> contents = new ArrayList<>();
        RecordedKeptJournal keptJournal = new RecordedKeptJournal(stores, folder.resolve("away"));
        if (RecordedKeptJournal.isIn(kind)) {
            try (StoreContents client = start(launcher)) {
                contents.addAll(RecordedKeptJournal.write(client));
            }
            stop(true);
            keptJournal.takeTheStreamAway();
        }
        if (kind.isTakenOver()) {
            try (StoreContents client = start(Path.of(System.getProperty("test.nats-server")))) {
                new RecordedTakeover(client).writeWithNatsServer();
            }
            stop(false);
        }
        try (StoreContents client = start(launcher)) {
            create(client);
            work(client, 0);
            if (!kind.isEncrypted()) {
                new RecordedSparseIndex(client).write(count);
                RecordedSparseIndex.awaitFiles(stores, kind);
            }
        }
        stop(false);
        if (RecordedLostSubject.isIn(kind)) {
            RecordedLostSubject.damage(stores);
        }
        try (StoreContents client = start(launcher)) {
            client.describe(); // waits for the leaders
            work(client, 1);
            if (RecordedLostSubject.isIn(kind)) {
                new RecordedLostSubject(client).assertThatItCannotBeRead();
            }
            contents.addAll(client.describe());
        }
        stop(kind.isKilled());
        if (RecordedKeptJournal.isIn(kind)) {
            keptJournal.bringTheStreamBack();
        }
        Files.write(stores.resolve(CONTENTS), contents.stream().sorted().toList());
        RecordedBlobs.assertThatEachServerHasBlobFiles(stores, kind);
    }

    private void create(StoreContents client) throws Exception {
        client.createStream("ORDERS", count, "\"subjects\":[\"orders.>\"]");
        client.createStream("JOBS", count, "\"subjects\":[\"jobs\"],\"retention\":\"workqueue\"");
        client.createStream("LOG", 1, "\"subjects\":[\"log\"],\"compression\":\"s2\",\"max_msgs\":15");
        client.createStream("GONE", count, "\"subjects\":[\"gone\"]");
        client.createConsumer("ORDERS", "all", "\"filter_subject\":\"orders.>\"");
        client.createConsumer("ORDERS", "idle", "\"filter_subject\":\"orders.1\"");
        client.createConsumer("ORDERS", "gone", "\"filter_subject\":\"orders.2\"");
        client.createConsumer("JOBS", "worker", "\"filter_subject\":\"jobs\"");
        client.connection()
                .keyValueManagement()
                .create(KeyValueConfiguration.builder()
                        .name("settings")
                        .maxHistoryPerKey(2)
                        .replicas(count)
                        .build());
        new RecordedDeadLetters(client).create(count);
        new RecordedRedrives(client).create(count);
        new RecordedSources(client).create(count);
        new RecordedBlobs(client, kind).create(count);
        new RecordedProducers(client).create(count);
        new RecordedMisses(client).create(count);
        new RecordedMirrors(client).create(count);
        new RecordedPositions(client).create(count);
        new RecordedDelays(client).create(count);
        new RecordedMirroredDelays(client).create(count);
        if (RecordedLostSubject.isIn(kind)) {
            new RecordedLostSubject(client).create();
        }
    }

    private void work(StoreContents client, int half) throws Exception {
        useStreams(client, half);
        new RecordedDeadLetters(client).write(half);
        new RecordedRedrives(client).write(half);
        new RecordedSources(client).write(half);
        new RecordedBlobs(client, kind).write(half);
        new RecordedProducers(client).write(half);
        new RecordedMisses(client).write(half);
        new RecordedMirrors(client).write(half);
        new RecordedPositions(client).write(half);
        new RecordedDelays(client).write(half);
        new RecordedMirroredDelays(client).write(half);
        int mqttPort = mqttPort();
        new RecordedSessions(mqttPort).write(half);
        new RecordedUserSessions(mqttPort).write(half);
        if (kind.isTakenOver()) {
            new RecordedTakeover(client).write(half);
        }
        if (kind.hasIndexesOnDisk()) {
            new RecordedIndexes(client).write(half);
        }
    }

    /** Leaves the messages 3, 8, 13 and 18 of {@code ORDERS.all} pending after both halves, and those from 21 undelivered. */
    private static void useStreams(StoreContents client, int half) throws Exception {
        Connection connection = client.connection();
        JetStream jetStream = connection.jetStream();
        KeyValue bucket = connection.keyValue("settings");
        for (int i = half * 20 + 1; i <= half * 20 + 20; i++) {
            jetStream.publish("orders." + i % 4, new Headers().put("Number", "" + i), ("order " + i).getBytes(UTF_8));
            jetStream.publish("jobs", ("job " + i).getBytes(UTF_8));
            jetStream.publish("log", ("line " + i).getBytes(UTF_8));
            bucket.put("key" + i % 7, "value " + i);
        }
        bucket.delete("key" + half);
        bucket.purge("key" + (half + 2));
        client.api("STREAM.MSG.DELETE.ORDERS", "{\"seq\":" + (half == 0 ? "1" : "30") + "}");
        client.api(half == 0 ? "CONSUMER.DELETE.ORDERS.gone" : "STREAM.DELETE.GONE", "");
        if (half == 1) {
            client.api("STREAM.PURGE.LOG", "{\"seq\":30}");
            client.api("STREAM.MSG.DELETE.ORDERS", "{\"seq\":33,\"no_erase\":true}");
        }
        consume(connection, "ORDERS.all", half == 0 ? 9 : 10);
        consume(connection, "JOBS.worker", 5);
    }

    private static void consume(Connection connection, String consumer, int messages) throws Exception {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish(
                "$JS.API.CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), ("" + messages).getBytes(UTF_8));
        for (int i = 0; i < messages; i++) {
            Message message = inbox.nextMessage(Await.LIMIT);
            if (message.metaData().streamSequence() % 5 != 3) {
                message.ackSync(Await.LIMIT);
            }
        }
    }

    StoreContents start(Path program) throws Exception {
        List<String> routes = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String name = "S" + i;
            Path file = Files.writeString(
                    folder.resolve(name + ".conf"),
                    StoreContents.configuration(kind, name, stores.resolve(name), routes)
                                    .replace("jetstream {", "jetstream {" + (count > 1 ? STEADY_LEADERS : ""))
                            + RecordedUserSessions.USERS);
            ProcessBuilder server = new ProcessBuilder(program.toString(), "-c", file.toString());
            String heap = kind.hasIndexesOnDisk() ? RecordedIndexes.HEAP : "";
            server.environment().put("NATS_SERVER_JAVA_OPTS", "-XX:TieredStopAtLevel=1 " + heap);
            servers.add(server.redirectErrorStream(true)
                    .redirectOutput(folder.resolve(name + ".log").toFile())
                    .start());
            if (count > 1) {
                routes.add(listening(name, "route connections"));
            }
        }
        return StoreContents.at(listening("S1", "client connections"));
    }

    int mqttPort() throws Exception {
        return URI.create(listening("S1", "MQTT clients")).getPort();
    }

    private String listening(String server, String what) throws Exception {
        return eventually(() -> {
            String log = Files.readString(folder.resolve(server + ".log"));
            Matcher line = Pattern.compile("Listening for " + what + " on (?:mqtt://)?(\\S+)\n")
                    .matcher(log);
            if (!line.find()) {
                throw new IOException(server + " does not listen: " + log);
            }
            return "nats://" + line.group(1);
        });
    }

    void stop(boolean kill) {
        servers.forEach(kill ? Process::destroyForcibly : Process::destroy);
        servers.forEach(server -> server.onExit().join());
        servers.clear();
    }

    /** Leaves out the reserve and the spare journal files, which hold nothing and may not compress. A server makes them again. */
    private void zip(Path target) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target));
                Stream<Path> paths = Files.walk(stores)) {
            zip.setLevel(Deflater.BEST_COMPRESSION);
            for (Path path : paths.skip(1)
                    .filter(path -> !path.toString().endsWith(".spare") && !path.endsWith("reserve"))
                    .sorted()
                    .toList()) {
                boolean isFile = Files.isRegularFile(path);
                ZipEntry entry =
                        new ZipEntry(stores.relativize(path).toString().replace('\\', '/') + (isFile ? "" : "/"));
                entry.setTime(0);
                zip.putNextEntry(entry);
                if (isFile) {
                    Files.copy(path, zip);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        stop(true);
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
