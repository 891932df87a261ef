package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.RetentionPolicy;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.messaging.handler.annotation.Header;

@Tag("full")
@SuppressWarnings("try")
class DelayedMessageTest extends ListenerFixture {
    static class Listens extends Writer {
        @JetStreamListener(stream = "IN", consumer = "c")
        void on(String name, @Header(NatsHeaders.SUBJECT) String subject) {
            calls.arguments().add(subject + ' ' + name);
        }
    }

    private JetStreamTemplate template() {
        return new JetStreamTemplate(connections, new PayloadConverters(), LIMIT, SendObservations.NONE);
    }

    private void allowSchedules(RetentionPolicy retention) throws Exception {
        streams.deleteStream("IN");
        streams.addStream(stream("IN", "in.>")
                .retentionPolicy(retention)
                .allowMessageSchedules(true)
                .build());
    }

    @ParameterizedTest
    @EnumSource
    void shouldHandleEachMessageOnceWhenItIsDue(RetentionPolicy retention) throws Exception {
        allowSchedules(retention);
        startRelay(OFTEN);
        try (ListenerContext context = start(Listens.class)) {
            template().to("in.due").payload("later").deliverAfter(NEVER).publish();
            template().to("in.due").payload("a").deliverAfter(OFTEN).publish();
            template()
                    .to("in.due")
                    .payload("b")
                    .deliverAt(Instant.EPOCH)
                    .publishAsync()
                    .get();
            inTransaction(() -> {
                publisher.publish("in.due", "later", NatsHeaders.deliverAfter(NEVER));
                publisher.publish("in.due", "c", NatsHeaders.deliverAfter(OFTEN));
            });

            await().until(() -> calls().contains("in.due c"));
            awaitSettled();
        }

        assertThat(calls()).containsExactlyInAnyOrder("in.due a", "in.due b", "in.due c");
    }

    @Test
    void shouldNotHandleTheScheduleOfAMessageThatItGetsLater() throws Exception {
        allowSchedules(RetentionPolicy.Limits);
        template()
                .to("in.1")
                .payload("later")
                .deliverAt(Instant.now().plus(NEVER), "in.due")
                .publish();
        publish("now");

        run(Listens.class);

        assertThat(calls()).containsExactly("in.new now");
    }

    static class Limited extends Writer {
        @JetStreamListener(stream = "IN", consumer = "c", maxDeliver = "1", deadLetter = "dead.c")
        void on(String name, @Header(NatsHeaders.SUBJECT) String subject) {
            calls.arguments().add(subject + ' ' + name);
        }
    }

    @ParameterizedTest
    @CsvSource({"WorkQueue, false", "Interest, false", "WorkQueue, true", "Interest, true"})
    void shouldLetAScheduleWaitThatAnAckWouldRemove(RetentionPolicy retention, boolean isLimited) throws Exception {
        allowSchedules(retention);
        try (ListenerContext context = start(isLimited ? Limited.class : Listens.class)) {
            // when
            template()
                    .to("in.1")
                    .payload("never")
                    .deliverAt(Instant.now().plus(NEVER), "in.due")
                    .publish();
            publish("marker");
            await().until(() -> calls().contains("in.new marker"));

            // then
            assertThat(calls()).containsExactly("in.new marker");
            assertThat(streams.getLastMessage("IN", "in.1").getData())
                    .asString()
                    .isEqualTo("never");

            // when: the schedule is replaced
            template()
                    .to("in.1")
                    .payload("job")
                    .deliverAt(Instant.now().plusSeconds(1), "in.due")
                    .publish();

            // then
            await().until(() -> calls().contains("in.due job"));
            awaitSettled();
        }

        assertThat(calls()).containsExactly("in.new marker", "in.due job");
        assertThat(stored("DEAD")).isEmpty();
    }

    static class OneAtATime {
        @JetStreamListener(stream = "IN", consumer = "c", maxAckPending = "1")
        void on(String name) {}
    }

    @Test
    void shouldNameTheRemedyIfSchedulesStopTheConsumer() throws Exception {
        allowSchedules(RetentionPolicy.WorkQueue);
        template()
                .to("in.1")
                .payload("never")
                .deliverAt(Instant.now().plus(NEVER), "in.due")
                .publish();
        publish("now");

        try (ListenerContext context = start(OneAtATime.class)) {
            await().untilAsserted(
                            () -> assertThat(context.container().getProblem()).contains("deliverAt(time)"));
        }
    }

    static class Audits extends Writer {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                subjects = {"#{'in.1, in.2'.split(',')}", "#{{'in.3'}}"})
        void on(String name) {
            calls.arguments().add(name);
        }
    }

    @Test
    void shouldHandleTheSchedulesThatItsExpressionsAskFor() throws Exception {
        allowSchedules(RetentionPolicy.Limits);
        for (String name : List.of("1", "2", "3", "4")) {
            template()
                    .to("in." + name)
                    .payload(name)
                    .deliverAt(Instant.now().plus(NEVER), "in.due")
                    .publish();
        }

        run(Audits.class);

        assertThat(calls()).containsExactly("1", "2", "3");
    }

    @Test
    void shouldSayWhatTheStreamLacks() {
        assertThatThrownBy(template().to("in.due").deliverAfter(NEVER)::publish)
                .hasMessageContaining("allow-message-schedules");
    }
}
