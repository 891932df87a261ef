package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.List;

/**
 * The failed and deferred messages of a recorded store.
 *
 * <ul>
 *   <li>The work queue TASKS and the stream EVENTS each have two dead letters in DEAD, and two redriven messages: one delivered, one not yet.
 *   <li>CARTS is ordered by key. Ann's first message is held, because no stream takes its dead letter, and Bob's is pending. Their later ones are
 *       deferred.
 * </ul>
 */
record RecordedDeadLetters(StoreContents client) {
    private static final String REDRIVE = "$BROKER.API.REDRIVE.START.DEAD";
    private static final String TASKS = "TASKS.worker";
    private static final String EVENTS = "EVENTS.reader";
    private static final String CARTS = "CARTS.ordered";

    void create(int replicas) throws Exception {
        client.createStream("DEAD", replicas, "\"subjects\":[\"dead.>\"]");
        client.createStream("TASKS", replicas, "\"subjects\":[\"tasks\"],\"retention\":\"workqueue\"");
        client.createStream("EVENTS", replicas, "\"subjects\":[\"events\"]");
        client.createStream("CARTS", replicas, "\"subjects\":[\"carts.*\"]");
        client.createConsumer("TASKS", "worker", "\"metadata\":{\"broker.dead_letter\":\"dead.tasks\"}");
        client.createConsumer("EVENTS", "reader", "\"metadata\":{\"broker.dead_letter\":\"dead.events\"}");
        client.createConsumer("CARTS", "ordered", """
                "metadata":{"broker.dead_letter":"held"},"max_ack_pending_per_subject":[{"max_ack_pending":1}]""");
    }

    void write(int half) throws Exception {
        failAndRedrive("tasks", TASKS, half);
        failAndRedrive("events", EVENTS, half);
        if (half == 0) {
            for (String text : List.of("ann 1", "bob 1", "ann 2", "bob 2")) {
                publish("carts." + text.split(" ", -1)[0], text);
            }
            expect(CARTS, "ann 1").term();
            expect(CARTS, "bob 1");
        } else {
            publish("carts.ann", "ann 3");
            publish("carts.cid", "cid 1");
            expect(CARTS, "cid 1").ackSync(Await.LIMIT);
        }
        client.await("CONSUMER.INFO." + CARTS, "/num_dead_letters_held", 1);
    }

    private void failAndRedrive(String subject, String consumer, int half) throws Exception {
        fail(subject, consumer, "failed " + half);
        client.request(REDRIVE, "{\"from\":" + fail(subject, consumer, "redriven " + half) + "}");
        client.await("CONSUMER.INFO." + consumer, "/num_pending", 1);
        Await.until(
                "the redrive is done",
                () -> client.request("$BROKER.API.REDRIVE.STATUS.DEAD", "")
                        .path("state")
                        .asString()
                        .equals("done"));
        if (half == 0) {
            expect(consumer, "redriven 0");
        }
    }

    /** Returns the sequence of the dead letter. */
    private long fail(String subject, String consumer, String text) throws Exception {
        long letter = client.api("STREAM.INFO.DEAD", "").at("/state/last_seq").asLong() + 1;
        publish(subject, text);
        expect(consumer, text).term();
        client.await("STREAM.INFO.DEAD", "/state/last_seq", letter);
        client.await("CONSUMER.INFO." + consumer, "/num_dead_letters_held", 0);
        return letter;
    }

    void assertThatWorkContinues(String release) throws Exception {
        // In 0.3.0, the work queue has stored its redriven message again.
        assertThatRedrivenMessagesArrive(TASKS, release.equals("0.3.0") ? 3 : 2);
        assertThatRedrivenMessagesArrive(EVENTS, 2);
        assertThatDeadLettersAreRedriven();
        assertThatDeferredMessagesFollow();
    }

    private void assertThatRedrivenMessagesArrive(String consumer, long sequence) throws Exception {
        expect(consumer, "redriven 1").ackSync(Await.LIMIT);
        client.acknowledge(consumer, sequence, 3, "-NAK");
        expect(consumer, "redriven 0").ackSync(Await.LIMIT);
    }

    private void assertThatDeadLettersAreRedriven() throws Exception {
        client.request(REDRIVE, "{}");
        for (String consumer : List.of(TASKS, EVENTS)) {
            expect(consumer, "failed 0").ackSync(Await.LIMIT);
            expect(consumer, "failed 1").ackSync(Await.LIMIT);
            client.await("CONSUMER.INFO." + consumer, "/num_ack_pending", 0);
            client.await("CONSUMER.INFO." + consumer, "/num_pending", 0);
        }
        client.await("STREAM.INFO.DEAD", "/state/messages", 0);
        client.await("STREAM.INFO.TASKS", "/state/messages", 0);
    }

    private void assertThatDeferredMessagesFollow() throws Exception {
        client.await("CONSUMER.INFO." + CARTS, "/num_deferred", 3);
        client.await("CONSUMER.INFO." + CARTS, "/num_dead_letters_held", 1);

        client.acknowledge(CARTS, 2, 2, "+ACK");
        expect(CARTS, "bob 2").ackSync(Await.LIMIT);
        client.createStream("HELD", 1, "\"subjects\":[\"held\"]");
        expect(CARTS, "ann 2").ackSync(Await.LIMIT);
        expect(CARTS, "ann 3").ackSync(Await.LIMIT);

        assertThat(client.connection()
                        .jetStreamManagement()
                        .getLastMessage("HELD", "held")
                        .getData())
                .asString(UTF_8)
                .isEqualTo("ann 1");
        client.await("STREAM.INFO.HELD", "/state/messages", 1);
    }

    private void publish(String subject, String text) throws Exception {
        Headers headers = new Headers().put("Nats-Msg-Id", text).put("Note", text);
        client.connection().jetStream().publish(subject, headers, text.getBytes(UTF_8));
    }

    private Message expect(String consumer, String text) throws InterruptedException {
        Message message = client.pull(consumer);
        assertThat(message.getData()).as(consumer).asString(UTF_8).isEqualTo(text);
        assertThat(message.getHeaders().get("Note")).containsExactly(text);
        return message;
    }
}
