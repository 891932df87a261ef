package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    @Test
    void shouldWriteTheDeadLetterAfterAPurgeWithKeep() {
        js.api("STREAM.PURGE.S", "{'keep':1}");

        expectDeadLetter();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'filter':'S.b'}", "{'seq':1}"})
    void shouldWriteTheDeadLetterAfterAPurgeThatDoesNotCoverIt(String body) {
        js.publish("S.a", "summary", "Nats-Rollup: sub");
        js.api("STREAM.PURGE.S", body);

        expectDeadLetter();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "STREAM.MSG.DELETE.S|{'seq':1}|it was deleted",
                "STREAM.MSG.DELETE.S|{'seq':1,'no_erase':true}|it was deleted",
                "STREAM.PURGE.S|{}|it was purged",
                "STREAM.PURGE.S|{'seq':2}|it was purged",
                "STREAM.PURGE.S|{'filter':'S.a'}|it was purged",
                "CONSUMER.RESET.S.C|{}|the consumer was reset",
                "CONSUMER.DELETE.S.C|\"\"|the consumer was deleted"
            })
    void shouldLogWhyThereIsNone(String request, String body, String why) {
        log.lines.clear();

        js.api(request, body);

        assertThat(log.lines).anyMatch(line -> line.contains("writes no dead letter of message 1: " + why));
        assertThat(js.api("CONSUMER.INFO.S.C", "")).doesNotContain("num_dead_letters_held");
    }
}
