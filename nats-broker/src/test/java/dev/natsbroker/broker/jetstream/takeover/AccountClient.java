package dev.natsbroker.broker.jetstream.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A client of one account, for both kinds of server. */
record AccountClient(Connection connection) implements AutoCloseable {
    private static final int NO_MESSAGE = 10037;

    /** Configuration fields that every version of nats-server shows in the same way. */
    private static final String STREAM_FIELDS =
            "created config/subjects config/retention config/storage config/num_replicas config/max_msgs config/duplicate_window"
                    + " config/max_msgs_per_subject state/messages state/bytes state/first_seq state/last_seq state/num_subjects";

    private static final String CONSUMER_FIELDS =
            "config/ack_policy config/ack_wait config/filter_subject config/deliver_policy delivered/consumer_seq"
                    + " delivered/stream_seq ack_floor/consumer_seq ack_floor/stream_seq num_ack_pending num_redelivered num_pending";

    /** Connects a user. */
    interface Login {
        AccountClient at(int port, String user) throws IOException, InterruptedException;
    }

    static AccountClient of(int port, String user) throws IOException, InterruptedException {
        return connect(port, Options.builder().userInfo(user, user));
    }

    static AccountClient ofBearer(int port, String jwt) throws IOException, InterruptedException {
        return connect(port, Options.builder().authHandler(new AuthHandler() {
            @Override
            public byte[] sign(byte[] nonce) {
                return new byte[0];
            }

            @Override
            public char[] getID() {
                return new char[0];
            }

            @Override
            public char[] getJWT() {
                return jwt.toCharArray();
            }
        }));
    }

    private static AccountClient connect(int port, Options.Builder login) throws IOException, InterruptedException {
        return new AccountClient(Nats.connect(login.server("nats://127.0.0.1:" + port)
                .connectionTimeout(Await.LIMIT)
                .noReconnect()
                .errorListener(new ErrorListener() {})
                .build()));
    }

    /** All streams, messages and consumers of the accounts of {@link Deployment}, by a name for each. */
    static Map<String, String> describeAll(int port) throws Exception {
        return describeAll(port, AccountClient::of);
    }

    static Map<String, String> describeAll(int port, Login login) throws Exception {
        Map<String, String> all = new TreeMap<>();
        for (String user : List.of("a", "b")) {
            try (AccountClient client = login.at(port, user)) {
                for (JsonNode stream : client.api("STREAM.NAMES", "").path("streams")) {
                    all.putAll(client.describe(stream.asString()));
                }
            }
        }
        return all;
    }

    /** Compares {@link #describeAll} with {@code expected}, and shows only the differences. */
    static void assertServes(int port, Map<String, String> expected) throws Exception {
        assertThat(differences(describeAll(port), expected)).isEmpty();
    }

    static Map<String, String> differences(Map<String, String> actual, Map<String, String> expected) {
        return Stream.concat(actual.keySet().stream(), expected.keySet().stream())
                .distinct()
                .filter(asset -> !Objects.equals(actual.get(asset), expected.get(asset)))
                .collect(Collectors.toMap(
                        asset -> asset, asset -> "\n" + actual.get(asset) + " instead of\n" + expected.get(asset)));
    }

    Map<String, String> describe(String stream) {
        Map<String, String> all = new TreeMap<>();
        all.put(stream, fields(api("STREAM.INFO." + stream, ""), STREAM_FIELDS));
        for (JsonNode message = next(stream, 1);
                !message.isMissingNode();
                message = next(stream, message.path("seq").asLong() + 1)) {
            all.put(
                    stream + " " + message.path("seq"),
                    fields(message, "subject time hdrs") + " data="
                            + message.path("data").asString("").hashCode());
        }
        for (JsonNode consumer : api("CONSUMER.NAMES." + stream, "").path("consumers")) {
            String name = stream + '.' + consumer.asString();
            if (consumer.asString().matches("[a-z]+")) { // the others belong to mirrors and sources
                all.put(name, fields(api("CONSUMER.INFO." + name, ""), CONSUMER_FIELDS));
            }
        }
        return all;
    }

    JsonNode next(String stream, long sequence) {
        return api("STREAM.MSG.GET." + stream, "{'seq':" + sequence + ",'next_by_subj':'>'}")
                .path("message");
    }

    long state(String stream, String field) {
        return api("STREAM.INFO." + stream, "").path("state").path(field).asLong();
    }

    private static String fields(JsonNode json, String paths) {
        return Arrays.stream(paths.split(" "))
                .map(path -> path + '=' + json.at('/' + path))
                .collect(Collectors.joining(" "));
    }

    /** Repeats the request until it succeeds, since a cluster may have no leader. Single quotes in the body stand for double ones. */
    JsonNode api(String name, String body) {
        return Await.success(() -> name, () -> {
            JsonNode json =
                    request("$JS.API." + name, null, body.replace('\'', '"').getBytes(UTF_8), Duration.ofSeconds(3));
            if (json.has("error") && json.at("/error/err_code").asInt() != NO_MESSAGE) {
                throw new IOException(json.toString());
            }
            return json;
        });
    }

    JsonNode publish(String subject, String body, String... headers) throws Exception {
        Headers block = new Headers();
        for (int i = 0; i < headers.length; i += 2) {
            block.put(headers[i], headers[i + 1]);
        }
        return request(subject, block, body.getBytes(UTF_8), Await.LIMIT);
    }

    private JsonNode request(String subject, @Nullable Headers headers, byte[] body, Duration timeout)
            throws Exception {
        Message answer = connection.request(subject, headers, body, timeout);
        if (answer == null) {
            throw new IOException("no response on " + subject);
        }
        return GoJson.tree(answer.getData());
    }

    /** The next message of {@code STREAM.CONSUMER}, which must have one. */
    Message pull(String consumer) throws InterruptedException {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish("$JS.API.CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), "1".getBytes(UTF_8));
        Message message = Objects.requireNonNull(inbox.nextMessage(Await.LIMIT), consumer);
        inbox.unsubscribe();
        return message;
    }

    byte[] backUp(String stream) throws InterruptedException {
        Subscription inbox = connection.subscribe(connection.createInbox());
        api("STREAM.SNAPSHOT." + stream, "{'deliver_subject':'" + inbox.getSubject() + "'}");
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        for (Message chunk = inbox.nextMessage(Await.LIMIT);
                chunk.getData().length > 0;
                chunk = inbox.nextMessage(Await.LIMIT)) {
            archive.writeBytes(chunk.getData());
            if (chunk.getReplyTo() != null) {
                connection.publish(chunk.getReplyTo(), null);
            }
        }
        return archive.toByteArray();
    }

    /** Returns the final response. */
    JsonNode restore(String stream, String config, byte[] archive) throws Exception {
        String subject = api("STREAM.RESTORE." + stream, "{'config':" + config + "}")
                .path("deliver_subject")
                .asString();
        for (int at = 0; at < archive.length; at += 1_000) {
            connection.request(
                    subject, Arrays.copyOfRange(archive, at, Math.min(archive.length, at + 1_000)), Await.LIMIT);
        }
        return publish(subject, "");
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
