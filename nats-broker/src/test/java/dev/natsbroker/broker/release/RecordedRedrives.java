package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import io.nats.client.api.MessageInfo;
import io.nats.client.impl.Headers;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The failed messages that a store has since 0.4.0. None of the originals is in its stream any more.
 *
 * <ul>
 *   <li>The redrive of FAILED is in progress. It has given two of five mails to their consumer, which keeps copies, and waits for room.
 *   <li>The consumer of ALARMS keeps copies of two held messages, because no stream takes their dead letters.
 *   <li>The client of the work queue PRINTS has written two dead letters to OWN itself, and the consumer can verify them.
 * </ul>
 */
record RecordedRedrives(StoreContents client) {
    private static final String MAILS = "MAILS.sender";
    private static final String ALARMS = "ALARMS.pager";
    private static final String PRINTS = "PRINTS.printer";
    private static final int FAILED_MAILS = 5;
    private static final int ROOM = 2;

    void create(int replicas) throws Exception {
        client.createStream("FAILED", replicas, "\"subjects\":[\"failed\"]");
        client.createStream("OWN", replicas, "\"subjects\":[\"own\"]");
        client.createStream("MAILS", replicas, "\"subjects\":[\"mails.*\"],\"max_msgs\":1");
        client.createStream("ALARMS", replicas, "\"subjects\":[\"alarms.*\"],\"max_msgs\":1");
        client.createStream("PRINTS", replicas, "\"subjects\":[\"prints.*\"],\"retention\":\"workqueue\"");
        client.createConsumer("MAILS", "sender", """
                "filter_subject":"mails.out","max_ack_pending":%d,"metadata":{"broker.dead_letter":"failed"}""".formatted(ROOM));
        client.createConsumer("ALARMS", "pager", """
                "filter_subject":"alarms.out","metadata":{"broker.dead_letter":"unpaged"}""");
        client.createConsumer("PRINTS", "printer", "\"filter_subject\":\"prints.out\"");
    }

    void write(int half) throws Exception {
        if (half == 0) {
            failMails();
        } else {
            redrive("START.FAILED");
            awaitRedrive("FAILED", "running", ROOM);
        }
        publish("alarms.out", "alarm " + half);
        expect(ALARMS, "alarm " + half).term();
        client.await("CONSUMER.INFO." + ALARMS, "/num_dead_letters_held", half + 1);
        publish("alarms.other", "removes alarm " + half);
        failWithOwnDeadLetter(half + 1);
    }

    private void failMails() throws Exception {
        for (int mail = 1; mail <= FAILED_MAILS; mail++) {
            publish("mails.out", "mail " + mail);
            expect(MAILS, "mail " + mail).term();
            client.await("STREAM.INFO.FAILED", "/state/messages", mail);
            client.await("CONSUMER.INFO." + MAILS, "/num_dead_letters_held", 0);
        }
        publish("mails.other", "removes the last mail");
    }

    private void failWithOwnDeadLetter(int sequence) throws Exception {
        String text = "print " + sequence;
        publish("prints.out", text);
        Message failed = expect(PRINTS, text);
        Headers headers = new Headers()
                .put("Nats-Msg-Id", "dead-letter." + PRINTS + '.' + sequence)
                .put("Nats-Dead-Letter-Msg-Id", text)
                .put("Nats-Dead-Letter-Subject", "prints.out")
                .put("Nats-Dead-Letter-Stream", "PRINTS")
                .put("Nats-Dead-Letter-Consumer", "printer")
                .put("Nats-Dead-Letter-Sequence", "" + sequence);
        client.connection().jetStream().publish("own", headers, failed.getData());
        client.connection().request(failed.getReplyTo(), "+TERM dead letter: jam".getBytes(UTF_8), Await.LIMIT);
        client.await("STREAM.INFO.PRINTS", "/state/messages", 0);
    }

    void assertThatWorkContinues() throws Exception {
        assertThatTheRedriveGoesOn();
        assertThatHeldCopiesBecomeDeadLetters();
        assertThatOwnDeadLettersAreVerified();
    }

    private void assertThatTheRedriveGoesOn() throws Exception {
        JsonNode status = redrive("STATUS.FAILED");
        assertThat(status.path("state").asString()).isEqualTo("running");
        assertThat(status.path("redriven").asInt()).isEqualTo(ROOM);
        assertThat(status.path("remaining").asInt()).isEqualTo(FAILED_MAILS - ROOM);

        for (int mail = 1; mail <= FAILED_MAILS; mail++) {
            Message message = expect(MAILS, "mail " + mail);
            assertThat(message.metaData().streamSequence()).isEqualTo(mail);
            message.ackSync(Await.LIMIT);
        }
        awaitRedrive("FAILED", "done", FAILED_MAILS);
        client.await("STREAM.INFO.FAILED", "/state/messages", 0);
    }

    private void assertThatHeldCopiesBecomeDeadLetters() throws Exception {
        client.await("CONSUMER.INFO." + ALARMS, "/num_dead_letters_held", 2);
        client.createStream("UNPAGED", 1, "\"subjects\":[\"unpaged\"]");
        client.await("CONSUMER.INFO." + ALARMS, "/num_dead_letters_held", 0);
        client.await("STREAM.INFO.UNPAGED", "/state/messages", 2);

        assertThat(List.of(deadLetter(1), deadLetter(2)))
                .containsExactlyInAnyOrder("alarm 0 with the id alarm 0", "alarm 1 with the id alarm 1");
    }

    private String deadLetter(long sequence) throws Exception {
        MessageInfo letter = client.connection().jetStreamManagement().getMessage("UNPAGED", sequence);
        return new String(letter.getData(), UTF_8) + " with the id "
                + letter.getHeaders().getFirst("Nats-Dead-Letter-Msg-Id");
    }

    private void assertThatOwnDeadLettersAreVerified() throws Exception {
        redrive("START.OWN");
        expect(PRINTS, "print 1").ackSync(Await.LIMIT);
        expect(PRINTS, "print 2").ackSync(Await.LIMIT);
        client.await("STREAM.INFO.OWN", "/state/messages", 0);
    }

    private JsonNode redrive(String endpoint) {
        return client.request("$BROKER.API.REDRIVE." + endpoint, "");
    }

    private void awaitRedrive(String stream, String state, int redriven) {
        Await.success(() -> "the redrive is " + state, () -> {
            JsonNode status = redrive("STATUS." + stream);
            if (!status.path("state").asString().equals(state)
                    || status.path("redriven").asInt() != redriven) {
                throw new IllegalStateException(status.toString());
            }
            return status;
        });
    }

    private void publish(String subject, String text) throws Exception {
        client.connection().jetStream().publish(subject, new Headers().put("Nats-Msg-Id", text), text.getBytes(UTF_8));
    }

    private Message expect(String consumer, String text) throws InterruptedException {
        Message message = client.pull(consumer);
        assertThat(message.getData()).as(consumer).asString(UTF_8).isEqualTo(text);
        assertThat(message.getHeaders().get("Nats-Msg-Id")).containsExactly(text);
        return message;
    }
}
