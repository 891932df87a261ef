package dev.natsbroker.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** Requests about a stream {@code S} on {@code s.>} and a stream {@code DEAD} on {@code dead.>}. JSON is written with single quotes. */
record ExtensionClient(Connection connection) {
    JsonNode ask(String subject, String body) {
        return GoJson.tree(request(subject, new Headers(), body).getData());
    }

    Message request(String subject, Headers headers, String body) {
        return connection
                .requestWithTimeout(subject, headers, bytes(body), Await.LIMIT)
                .join();
    }

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    static String errorOf(JsonNode response) {
        return response.at("/error/description").asString("");
    }

    JsonNode stream(String action, String name, String more) {
        return ask(
                "$JS.API.STREAM." + action + '.' + name,
                "{'name':'" + name + "','subjects':['" + name.toLowerCase(Locale.ROOT) + ".>']" + more + '}');
    }

    JsonNode consumer(String stream, String name, String more) {
        return ask(
                "$JS.API.CONSUMER.CREATE." + stream + '.' + name,
                "{'stream_name':'" + stream + "','config':{'durable_name':'" + name
                        + "','ack_policy':'explicit','ack_wait':3600000000000" + more + "}}");
    }

    JsonNode info(String consumer) {
        return ask("$JS.API.CONSUMER.INFO.S." + consumer, "");
    }

    int count(String stream) {
        return ask("$JS.API.STREAM.INFO." + stream, "").at("/state/messages").asInt();
    }

    void publish(String... subjects) {
        for (String subject : subjects) {
            ask(subject, subject);
        }
    }

    /** All that a consumer delivers now. */
    List<Message> fetch(String stream, String consumer) throws InterruptedException {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish(
                "$JS.API.CONSUMER.MSG.NEXT." + stream + '.' + consumer,
                inbox.getSubject(),
                bytes("{'batch':1000,'no_wait':true}"));
        List<Message> messages = new ArrayList<>();
        for (Message next = inbox.nextMessage(Await.LIMIT);
                !next.isStatusMessage();
                next = inbox.nextMessage(Await.LIMIT)) {
            messages.add(next);
        }
        return messages;
    }

    void answer(Message message, String ack) {
        request(message.getReplyTo(), new Headers(), ack);
    }

    /** The final status of a redrive. */
    JsonNode redrive(String body) {
        assertThat(errorOf(ask("$BROKER.API.REDRIVE.START.DEAD", body))).isEmpty();
        Await.until(
                "the redrive ends",
                () -> !redriveStatus().path("state").asString().equals("running"));
        return redriveStatus();
    }

    JsonNode redriveStatus() {
        return ask("$BROKER.API.REDRIVE.STATUS.DEAD", "");
    }
}
