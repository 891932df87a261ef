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
 * Has a release write the stores for {@link ReleasedStoresTest}. The arguments are its launcher and the folder for the ZIP files. Half of the
 * work is followed by a restart, so that a killed server leaves both checkpoints and a journal.
 */
final class StoreRecorder implements AutoCloseable {
    static final String CONTENTS = "contents.txt";

    private final Path launcher;
    private final int count;
    private final Path folder = Files.createTempDirectory("store-recorder");
    private final Path stores = folder.resolve("stores");
    private final List<Process> servers = new ArrayList<>();

    private StoreRecorder(Path launcher, int count) throws IOException {
        this.launcher = launcher;
        this.count = count;
    }

    public static void main(String[] arguments) throws Exception {
        for (int count : new int[] {1, 3}) {
            for (boolean killed : new boolean[] {false, true}) {
                String name = (count == 1 ? "single" : "cluster") + (killed ? "-killed.zip" : "-stopped.zip");
                try (StoreRecorder recorder = new StoreRecorder(Path.of(arguments[0]), count)) {
                    recorder.record(killed, Path.of(arguments[1], name));
                }
            }
        }
    }

    private void record(boolean killed, Path target) throws Exception {
        try (StoreContents client = start()) {
            create(client);
            work(client, 0);
        }
        stop(false);
        try (StoreContents client = start()) {
            client.describe(); // waits for the leaders
            work(client, 1);
            Files.write(stores.resolve(CONTENTS), client.describe());
        }
        stop(killed);
        zip(target);
    }

    private void create(StoreContents client) throws Exception {
        stream(client, "ORDERS", count, "\"subjects\":[\"orders.>\"]");
        stream(client, "JOBS", count, "\"subjects\":[\"jobs\"],\"retention\":\"workqueue\"");
        stream(client, "LOG", 1, "\"subjects\":[\"log\"],\"compression\":\"s2\",\"max_msgs\":15");
        stream(client, "GONE", count, "\"subjects\":[\"gone\"]");
        consumer(client, "ORDERS", "all", "orders.>");
        consumer(client, "ORDERS", "idle", "orders.1");
        consumer(client, "ORDERS", "gone", "orders.2");
        consumer(client, "JOBS", "worker", "jobs");
        client.connection()
                .keyValueManagement()
                .create(KeyValueConfiguration.builder()
                        .name("settings")
                        .maxHistoryPerKey(2)
                        .replicas(count)
                        .build());
    }

    private static void stream(StoreContents client, String name, int replicas, String more) throws Exception {
        client.api("STREAM.CREATE." + name, "{\"name\":\"%s\",\"num_replicas\":%d,%s}".formatted(name, replicas, more));
    }

    /** The ack wait is a century, so that what is pending stays pending whenever the store is opened. */
    private static void consumer(StoreContents client, String stream, String name, String filter) throws Exception {
        client.api("CONSUMER.CREATE." + stream + '.' + name, """
                {"stream_name":"%s","config":{"durable_name":"%s","filter_subject":"%s","ack_policy":"explicit","ack_wait":3153600000000000000}}
                """.formatted(stream, name, filter));
    }

    /** Leaves the messages 3, 8, 13 and 18 of {@code ORDERS.all} pending after both halves, and those from 21 undelivered. */
    private static void work(StoreContents client, int half) throws Exception {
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

    private StoreContents start() throws Exception {
        List<String> routes = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String name = "S" + i;
            Path file = Files.writeString(
                    folder.resolve(name + ".conf"),
                    StoreContents.configuration(name, stores.resolve(name), count > 1, routes));
            servers.add(new ProcessBuilder(launcher.toString(), "-c", file.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve(name + ".log").toFile())
                    .start());
            if (count > 1) {
                routes.add(listening(name, "route"));
            }
        }
        return StoreContents.at(listening("S1", "client"));
    }

    private String listening(String server, String kind) throws Exception {
        return eventually(() -> {
            String log = Files.readString(folder.resolve(server + ".log"));
            Matcher line = Pattern.compile("Listening for " + kind + " connections on (\\S+)\n")
                    .matcher(log);
            if (!line.find()) {
                throw new IOException(server + " does not listen: " + log);
            }
            return "nats://" + line.group(1);
        });
    }

    private void stop(boolean kill) {
        servers.forEach(kill ? Process::destroyForcibly : Process::destroy);
        servers.forEach(server -> server.onExit().join());
        servers.clear();
    }

    private void zip(Path target) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target));
                Stream<Path> paths = Files.walk(stores)) {
            zip.setLevel(Deflater.BEST_COMPRESSION);
            for (Path path : paths.skip(1).sorted().toList()) {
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
