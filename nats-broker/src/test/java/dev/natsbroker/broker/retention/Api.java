package dev.natsbroker.broker.retention;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/** The calls of a client. A request is repeated while its receiver is not known in all of the cluster yet. */
final class Api {
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(2);

    private Api() {}

    static Connection connect(URI server, Options.Builder options) {
        Options all = options.server(server.toString())
                .noReconnect()
                .connectionTimeout(Await.LIMIT)
                .errorListener(new ErrorListener() {})
                .build();
        return Await.success(() -> "a connection to " + server, () -> Nats.connect(all));
    }

    static void use(Connection connection, Consumer<Connection> work) {
        try {
            work.accept(connection);
        } finally {
            close(connection);
        }
    }

    static void close(Connection connection) {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static Message request(Connection client, String subject, String body) {
        return Await.success(
                () -> "an answer on " + subject,
                () -> client.requestWithTimeout(subject, body.getBytes(StandardCharsets.UTF_8), REPEAT_AFTER)
                        .get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS));
    }

    static Message next(Connection client, String stream, String consumer) {
        Subscription inbox = client.subscribe(client.createInbox());
        Message next = Await.success(() -> "a message of " + stream, () -> {
            client.publish("$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer, inbox.getSubject(), new byte[0]);
            Message answer = Objects.requireNonNull(inbox.nextMessage(REPEAT_AFTER));
            if (answer.isStatusMessage()) {
                throw new IOException(answer.getStatus().toString());
            }
            return answer;
        });
        inbox.unsubscribe();
        return next;
    }

    /** Calls the JetStream API; {@code '} stands for {@code "}. */
    static String call(Connection client, String endpoint, String body) {
        return Await.success(() -> endpoint, () -> {
            byte[] answer = request(client, "$JS.API." + endpoint, body.replace('\'', '"'))
                    .getData();
            String text = new String(answer, StandardCharsets.UTF_8);
            boolean isRepeatedDeletion = endpoint.startsWith("STREAM.DELETE") && text.contains("stream not found");
            if (JsonMapper.shared().readTree(text).has("error") && !isRepeatedDeletion) {
                throw new IOException(text);
            }
            return text;
        });
    }
}
