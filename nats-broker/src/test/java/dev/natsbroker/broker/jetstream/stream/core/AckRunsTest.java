package dev.natsbroker.broker.jetstream.stream.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.PersistMode;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.stream.LaneFixture.Received;
import dev.natsbroker.broker.jetstream.stream.StreamFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AckRunsTest {
    private final StreamFixture fixture = new StreamFixture(builder -> builder.storage(StorageType.FILE));

    @AfterEach
    void close() {
        fixture.close();
    }

    private void publish(String reply, String... headers) {
        fixture.lane().publish("s.1", "_INBOX." + reply, StreamFixture.block(headers), "x");
    }

    private List<String> answersAfterSync() {
        fixture.sync();
        return fixture.answers().stream()
                .map(answer -> answer.subject().substring("_INBOX.".length()) + ' ' + answer.payload())
                .toList();
    }

    @Test
    void shouldAcknowledgeTogetherWhatBecomesDurableTogether() {
        List.of(8, 9, 10, 12).forEach(number -> publish("a.$RUN" + number));
        assertThat(fixture.answers()).isEmpty();

        assertThat(answersAfterSync()).containsExactly("a.$RUN8 {\"stream\":\"S\",\"seq\":1,\"runs\":[8,1,3,12,4,1]}");
    }

    @Test
    void shouldProveWithTheSumOfTheTagsThatItHasSeenEachMessage() {
        List.of("a.$RUN8_500", "a.$RUN9_30", "a.$RUN10_7", "b.$RUN1_1", "b.$RUN2_2")
                .forEach(this::publish);

        assertThat(answersAfterSync())
                .containsExactly(
                        "a.$RUN8_500 {\"stream\":\"S\",\"seq\":1,\"runs\":[8,1,3],\"proof\":537}",
                        "b.$RUN1_1 {\"stream\":\"S\",\"seq\":4,\"runs\":[1,4,2],\"proof\":3}");
    }

    @Test
    void shouldAcknowledgeALoneMessageAsUsual() {
        publish("a.$RUN1");

        assertThat(answersAfterSync()).containsExactly("a.$RUN1 {\"stream\":\"S\",\"seq\":1}");
    }

    @Test
    void shouldNotWaitForASyncInAsynchronousMode() {
        try (StreamFixture async =
                new StreamFixture(builder -> builder.storage(StorageType.FILE).persistMode(PersistMode.ASYNC))) {
            async.lane().publish("s.1", "_INBOX.a.$RUN1", "", "x");

            assertThat(async.answers()).map(Received::payload).containsExactly("{\"stream\":\"S\",\"seq\":1}");
        }
    }

    @Test
    void shouldKeepPublishersApart() {
        List.of("a.$RUN1", "a.$RUN2", "b.$RUN3", "c", "a.$RUN3").forEach(this::publish);
        fixture.lane().publish("s.1", null, "", "without a reply subject");
        publish("a.$RUN4");

        assertThat(answersAfterSync())
                .containsExactly(
                        "a.$RUN1 {\"stream\":\"S\",\"seq\":1,\"runs\":[1,1,2]}",
                        "b.$RUN3 {\"stream\":\"S\",\"seq\":3}",
                        "c {\"stream\":\"S\",\"seq\":4}",
                        "a.$RUN3 {\"stream\":\"S\",\"seq\":5,\"runs\":[3,5,1,4,7,1]}");
    }

    @Test
    void shouldAnswerDuplicatesAndRejectionsInTheirPlace() {
        publish("a.$RUN1", "Nats-Msg-Id: one");
        publish("a.$RUN2");
        publish("a.$RUN3", "Nats-Msg-Id: one");
        publish("a.$RUN4");
        publish("a.$RUN5", "Nats-Expected-Last-Sequence: 99");
        publish("a.$RUN6");

        assertThat(answersAfterSync())
                .satisfiesExactly(
                        answer -> assertThat(answer).endsWith("\"seq\":1,\"runs\":[1,1,2]}"),
                        answer -> assertThat(answer).startsWith("a.$RUN3").endsWith("\"seq\":1,\"duplicate\": true}"),
                        answer -> assertThat(answer).isEqualTo("a.$RUN4 {\"stream\":\"S\",\"seq\":3}"),
                        answer -> assertThat(answer).startsWith("a.$RUN5").contains("10071"),
                        answer -> assertThat(answer).isEqualTo("a.$RUN6 {\"stream\":\"S\",\"seq\":4}"));
    }

    @Test
    void shouldBoundTheMessagesOfAnAcknowledgement() {
        for (int number = 1; number <= AckRuns.MESSAGES_MAX + 2; number++) {
            publish("a.$RUN" + number);
        }

        assertThat(answersAfterSync())
                .containsExactly(
                        "a.$RUN1 {\"stream\":\"S\",\"seq\":1,\"runs\":[1,1,1024]}",
                        "a.$RUN1025 {\"stream\":\"S\",\"seq\":1025,\"runs\":[1025,1025,2]}");
    }

    @Test
    void shouldBoundTheRunsOfAnAcknowledgement() {
        for (int run = 0; run <= AckRuns.RUNS_MAX; run++) {
            publish("a.$RUN" + 2 * run);
        }

        assertThat(answersAfterSync()).hasSize(2).endsWith("a.$RUN64 {\"stream\":\"S\",\"seq\":33}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.1",
                "a.$RUN",
                "a$RUN1",
                "a.$RUN1x",
                "a.$RUN1.2",
                "a.$RUN1_",
                "a.$RUN1_2_3",
                "a.$RUN99999999999999999999"
            })
    void shouldAcknowledgeEachMessageOfAPublisherThatHasNotAsked(String reply) {
        publish(reply);
        publish(reply);

        assertThat(answersAfterSync())
                .containsExactly(reply + " {\"stream\":\"S\",\"seq\":1}", reply + " {\"stream\":\"S\",\"seq\":2}");
    }
}
