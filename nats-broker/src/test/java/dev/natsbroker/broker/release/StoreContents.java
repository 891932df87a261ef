package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;

/** Reads all that JetStream holds as a client does, so that servers of different versions can be compared. */
record StoreContents(Connection connection) implements AutoCloseable {

    private static final int NO_MESSAGE = 10037;

    static StoreContents at(String url) throws IOException, InterruptedException {
        return new StoreContents(Nats.connect(Options.builder()
                .server(url)
                .connectionTimeout(Await.LIMIT)
                .noReconnect()
                .errorListener(new ErrorListener() {})
                .build()));
    }

    /** The configuration that the stores were written with; a single server has no routes. */
    static String configuration(String name, Object store, boolean clustered, List<String> routes) {
        String single =
                "server_name: %s\nlisten: \"127.0.0.1:-1\"\njetstream { store_dir: '%s' }\n".formatted(name, store);
        List<String> quoted = routes.stream().map(route -> '"' + route + '"').toList();
        return clustered ? single + "cluster { name: C1, listen: \"127.0.0.1:-1\", routes: " + quoted + " }\n" : single;
    }

    /** A line for each stream, message and consumer. */
    List<String> describe() throws Exception {
        List<String> lines = new ArrayList<>();
        for (JsonNode stream : api("STREAM.NAMES", "").path("streams")) {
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
        for (JsonNode message = next(name, 1);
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

    /** Asks again while a cluster has no leader. */
    JsonNode api(String name, String body) throws Exception {
        return eventually(() -> {
            Message answer = connection.request("$JS.API." + name, body.getBytes(UTF_8), Duration.ofSeconds(5));
            JsonNode json = answer == null ? null : GoJson.tree(answer.getData());
            if (json == null || (json.has("error") && json.at("/error/err_code").asInt() != NO_MESSAGE)) {
                throw new IOException(name + " was answered with " + json);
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
