package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;

/** Writes and reads what JetStream holds as a client does, so that servers of different versions can be compared. */
record StoreContents(Connection connection) implements AutoCloseable {

    static final long CENTURY_NANOS = Duration.ofDays(36_500).toNanos();

    private static final int NO_MESSAGE = 10037;
    /** Of a longer stream, only the last messages are described. */
    private static final int LAST_MESSAGES = 100;

    private static final String KEY = "the key of the recorded stores";

    static StoreContents at(String url) throws IOException, InterruptedException {
        return new StoreContents(Nats.connect(Options.builder()
                .server(url)
                .connectionTimeout(Await.LIMIT)
                .noReconnect()
                .errorListener(new ErrorListener() {})
                .build()));
    }

    /** The configuration that the stores were written with; a single server has no routes. */
    static String configuration(StoreKind kind, String name, Object store, List<String> routes) {
        String single = """
                server_name: %s
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s', key: '%s' }
                mqtt { listen: "127.0.0.1:-1", stream_replicas: %d }
                """.formatted(name, store, kind.isEncrypted() ? KEY : "", kind.servers());
        List<String> quoted = routes.stream().map(route -> '"' + route + '"').toList();
        return kind.servers() == 1
                ? single
                : single + "cluster { name: C1, listen: \"127.0.0.1:-1\", routes: " + quoted + " }\n";
    }

    /** A line for each stream, message and consumer, except MQTT's: the server changes those by itself. */
    List<String> describe() throws Exception {
        List<String> lines = new ArrayList<>();
        for (JsonNode stream : api("STREAM.NAMES", "").path("streams")) {
            if (stream.asString().startsWith("$MQTT")) {
                continue;
            }
            describeStream(stream.asString(), lines);
            for (JsonNode consumer :
                    api("CONSUMER.NAMES." + stream.asString(), "").path("consumers")) {
                String name = stream.asString() + '.' + consumer.asString();
                lines.add(name
                        + fields(
                                api("CONSUMER.INFO." + name, ""),
                                "created",
                                "config/ack_policy",
                                "config/ack_wait",
                                "config/filter_subject",
                                "delivered/consumer_seq",
                                "delivered/stream_seq",
                                "ack_floor/stream_seq",
                                "num_ack_pending",
                                "num_redelivered",
                                "num_pending"));
            }
        }
        lines.sort(null);
        return lines;
    }

    private void describeStream(String name, List<String> lines) throws Exception {
        JsonNode info = api("STREAM.INFO." + name, "");
        lines.add(name
                + fields(
                        info,
                        "created",
                        "config/subjects",
                        "config/retention",
                        "config/num_replicas",
                        "config/compression",
                        "config/max_msgs_per_subject",
                        "state/messages",
                        "state/bytes",
                        "state/first_seq",
                        "state/last_seq",
                        "state/num_deleted",
                        "state/num_subjects",
                        "state/lost"));
        for (JsonNode message =
                        next(name, Math.max(1, info.at("/state/last_seq").asLong() - LAST_MESSAGES));
                !message.isMissingNode();
                message = next(name, message.path("seq").asLong() + 1)) {
            lines.add(name + " message" + fields(message, "seq", "subject", "time", "hdrs", "data"));
        }
    }

    private JsonNode next(String stream, long sequence) throws Exception {
        return api("STREAM.MSG.GET." + stream, "{\"seq\":" + sequence + ",\"next_by_subj\":\">\"}")
                .path("message");
    }

    /** Named fields only: a later version may add others. */
    private static String fields(JsonNode json, String... paths) {
        StringBuilder text = new StringBuilder();
        for (String path : paths) {
            text.append(' ').append(path).append('=').append(json.at('/' + path));
        }
        return text.toString();
    }

    void createStream(String name, int replicas, String fields) throws Exception {
        api("STREAM.CREATE." + name, "{\"name\":\"%s\",\"num_replicas\":%d,%s}".formatted(name, replicas, fields));
    }

    /** The ack wait is a century, so that what is pending stays pending whenever the store is opened. */
    void createConsumer(String stream, String name, String fields) throws Exception {
        api("CONSUMER.CREATE." + stream + '.' + name, """
                {"stream_name":"%s","config":{"durable_name":"%s","ack_policy":"explicit","ack_wait":%d,%s}}
                """.formatted(stream, name, CENTURY_NANOS, fields));
    }

    /** The next message of a consumer, which is named as {@code STREAM.consumer}. */
    Message pull(String consumer) throws InterruptedException {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish("$JS.API.CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), new byte[0]);
        return Objects.requireNonNull(inbox.nextMessage(Await.LIMIT), () -> consumer + " delivers nothing");
    }

    /** Acknowledges a message that an earlier connection has received. */
    void acknowledge(String consumer, long sequence, long delivery, String kind) throws InterruptedException {
        String subject = "$JS.ACK." + consumer + ".1." + sequence + '.' + delivery + ".0.0";
        assertThat(connection.request(subject, kind.getBytes(UTF_8), Await.LIMIT))
                .as(subject)
                .isNotNull();
    }

    /** Waits until the response of an endpoint has a number at {@code pointer}. */
    void await(String name, String pointer, long expected) {
        eventually(() -> {
            JsonNode json = api(name, "");
            if (json.at(pointer).asLong(0) != expected) {
                throw new IOException(pointer + " is not " + expected + " in " + json);
            }
            return json;
        });
    }

    JsonNode api(String name, String body) throws Exception {
        return request("$JS.API." + name, body);
    }

    /** Asks again while a cluster has no leader. */
    JsonNode request(String subject, String body) {
        return eventually(() -> {
            Message answer = connection.request(subject, body.getBytes(UTF_8), Duration.ofSeconds(5));
            JsonNode json = answer == null ? null : GoJson.tree(answer.getData());
            if (json == null || (json.has("error") && json.at("/error/err_code").asInt() != NO_MESSAGE)) {
                throw new IOException(subject + " was answered with " + json);
            }
            return json;
        });
    }

    static <T> T eventually(Callable<T> call) {
        return Await.success(() -> "the server answers", call);
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
