package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message leaves its stream while there is no stream for its dead letter. */
@Tag("full")
class HeldMessagesTest extends JetStreamConformance {
    private final WarningLog log = new WarningLog();

    @Override
    TestServer start(String conf) {
        return EmbeddedServer.start(conf, log);
    }

    @BeforeEach
    void hold() {
        js.stream("S", "'allow_rollup_hdrs':true");
        js.consumer("S", "C", "'metadata':{'broker.dead_letter':'DEAD.c'}");
        js.publish("S.a", "failed");
        js.ack(js.fetch("S", "C"), "+TERM");
        js.publish("S.b", "later");
    }

    @AfterEach
    void delete() {
        js.api("STREAM.DELETE.S", "");
        js.api("STREAM.DELETE.DEAD", "");
    }

    private void expectDeadLetter() {
        assertThat(js.stored("S", 1).status()).startsWith("404");
        js.stream("DEAD", "");
        until("the dead letter", () -> js.state("DEAD").path("messages").asInt() == 1);
        assertThat(js.stored("DEAD", 1).payload()).isEqualTo("failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sub", "all"})
    void shouldWriteTheDeadLetterAfterARollup(String scope) {
        js.publish("S.a", "summary", "Nats-Rollup: " + scope);

        expectDeadLetter();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "PURGE|{}",
                "PURGE|{'keep':1}",
                "PURGE|{'seq':2}",
                "PURGE|{'filter':'S.a'}",
                "MSG.DELETE|{'seq':1,'no_erase':true}"
            })
    void shouldWriteTheDeadLetterAfterARequest(String action, String body) {
        js.api("STREAM." + action + ".S", body);

        expectDeadLetter();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "STREAM.MSG.DELETE.S|{'seq':1}|it was erased",
                "CONSUMER.RESET.S.C|{}|the consumer was reset",
                "CONSUMER.DELETE.S.C|\"\"|the consumer was deleted"
            })
    void shouldLogWhyThereIsNone(String request, String body, String why) {
        log.lines.clear();

        js.api(request, body);

        assertThat(log.lines).anyMatch(line -> line.contains("writes no dead letter of message 1: " + why));
    }
}
