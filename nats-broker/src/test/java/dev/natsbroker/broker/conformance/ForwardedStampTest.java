package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.stream.TestProducer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service publishes with the reply subject of a producer that owns its inbox. */
class ForwardedStampTest extends RefusalFixture {
    private static final String INBOX = "_INBOX.$OWNPrG9Q5lH63YpmOVmzM";
    private static final String FIRST = new TestProducer(INBOX + ".", 1).open();

    private JetStreamWire producer;
    private RawClient service;

    @BeforeEach
    void connect() {
        start("");
        producer = jetStream();
        producer.stream("S", "");
        producer.stream("AUDIT", "");
        producer.raw("SUB " + INBOX + ".$PROOF0123456789abcdef0123456789abcdef 99\r\n");
        service = client().send("SUB " + INBOX + ".$PROOF" + "f".repeat(32) + " 1\r\n");
    }

    @ParameterizedTest
    @CsvSource({"AUDIT,2", "S,4"})
    void shouldStoreEachCopy(String stream, int messages) {
        String second = open();
        forward(stream + ".copy", FIRST);
        publish(second);
        forward(stream + ".copy", second);

        assertThat(producer.state(stream).path("messages").asInt()).isEqualTo(messages);
    }

    @Test
    void shouldStoreALateCopyOfTheFirstMessage() {
        publish(open());

        forward("S.copy", new TestProducer(INBOX + ".", 1).reply(1, 0, TestProducer.OPEN | TestProducer.FALLBACK_ID));

        assertThat(producer.state("S").path("messages").asInt()).isEqualTo(3);
    }

    @Test
    void shouldLetNoCopyReplaceOrAcknowledgeAMessage() {
        String second = open();
        int acks = producer.listen(second);
        forward("S.a", second);

        publish(second);

        assertThat(producer.next(acks).payload()).contains("\"seq\":3", "\"ordered\":true");
    }

    @Test
    void shouldAcknowledgeAMessageThatOnlyTheServicePassesToAStream() {
        int acks = producer.listen(FIRST);

        forward("S.a", FIRST);
        forward("S.a", FIRST);

        assertThat(producer.next(acks).payload()).contains("\"seq\":1");
        assertThat(producer.next(acks).payload()).contains("\"seq\":1");
    }

    /** Publishes the first message, and returns the reply subject of the second. */
    private String open() {
        return new TestProducer(INBOX + ".", 1).opened(publish(FIRST).payload()).reply(2, 0, 0);
    }

    private JetStreamWire.Message publish(String reply) {
        int ack = producer.listen(reply);
        producer.raw("PUB S.a " + reply + " 0\r\n\r\n");
        return producer.next(ack);
    }

    private void forward(String subject, String reply) {
        int answers = producer.listen(INBOX + ".*");
        service.send("PUB " + subject + " " + reply + " 0\r\n\r\n").expectSilenceUntilPong();
        producer.next(answers);
    }
}
