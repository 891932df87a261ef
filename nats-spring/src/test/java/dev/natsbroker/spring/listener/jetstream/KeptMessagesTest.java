package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.quickRetries;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import io.nats.client.Message;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a dead letter subject, a failed message stays unacknowledged. */
@Tag("full")
class KeptMessagesTest {

    /** The default number of attempts, without the wait. */
    private static final RetrySettings DEFAULT_ATTEMPTS = quickRetries(RetrySettings.DEFAULT.maxAttempts());

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private volatile boolean isDown = true;

    private void handle(Message message, Ack ack) {
        String text = text(message);
        calls.add(text);
        if (isDown && text.equals("unreadable")) {
            throw new PayloadConversionException(text, null);
        }
        if (isDown && text.equals("bad")) {
            throw new IllegalStateException(text);
        }
        done.add(text);
    }

    private ListenerSettings.Builder settings() {
        return fixture.settings().errorHandler(DEFAULT_ATTEMPTS);
    }

    private void awaitRetriesBeyondTheFifth() {
        await().until(() -> Collections.frequency(calls, "bad") > 7);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRetryUntilTheOutageEnds(RetentionPolicy retention) throws Exception {
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .retentionPolicy(retention)
                        .build());
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), settings(), this::handle);
        fixture.publish("a", "bad");
        awaitRetriesBeyondTheFifth();
        fixture.publish("a", "good");
        await().until(() -> done.contains("good"));
        assertThat(listener.countKept()).isOne();

        isDown = false;

        fixture.awaitAllAcknowledged(2);
        assertThat(done).containsExactly("good", "bad");
        await().until(() -> listener.countKept() == 0);
    }

    @Test
    void shouldRetryABatchUntilTheOutageEnds() throws Exception {
        fixture.createStream().publish("a", "bad");
        fixture.startBatch(
                fixture.consumerSettings(), settings(), (messages, ack) -> messages.forEach(each -> handle(each, ack)));
        awaitRetriesBeyondTheFifth();

        isDown = false;

        fixture.awaitAllAcknowledged(1);
        assertThat(done).containsExactly("bad");
    }

    @Test
    void shouldLetTheOthersOfABatchPass() throws Exception {
        fixture.createStream().publish("a", "bad");
        fixture.publish("a", "good");

        fixture.startBatch(
                fixture.consumerSettings(),
                settings().batchSize(2).batchWait(Duration.ofMillis(200)),
                (messages, ack) -> messages.forEach(each -> handle(each, ack)));

        await().until(() -> done.contains("good"));
    }

    @Test
    void shouldRetryAtTheLongestDelay() {
        assertThat(RetrySettings.DEFAULT.delayWithoutDeadLetters(new IllegalStateException()))
                .isEqualTo(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bad", "unreadable"})
    void shouldLeaveForARestartWhatMayNotBeRetried(String payload) throws Exception {
        fixture.createStream().publish("a", payload);
        StreamListenerContainer listener = fixture.start(
                fixture.consumerSettings(),
                payload.equals("bad") ? settings().errorHandler(quickRetries(1)) : settings(),
                this::handle);
        fixture.publish("a", "good");
        await().until(() -> done.contains("good"));

        // when: it comes again, followed by a marker
        fixture.management().resetConsumer(fixture.stream(), fixture.consumer(), 1);
        await().until(() -> done.size() == 2);

        // then
        assertThat(calls).containsExactly(payload, "good", "good");
        assertThat(listener.getJetStreamState().terminated()).isZero();

        // when
        listener.stop();
        isDown = false;
        fixture.management().resetConsumer(fixture.stream(), fixture.consumer());
        fixture.start(fixture.consumerSettings(), settings(), this::handle);

        // then
        await().until(() -> done.contains(payload));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "own", "of the stream"})
    void shouldStillEndAfterFiveAttemptsWithADeadLetterSubject(String subject) throws Exception {
        fixture.createDeadLetterStream();
        StreamConfiguration.Builder stream = StreamConfiguration.builder(fixture.streamConfiguration());
        ListenerSettings.Builder settings = settings();
        switch (subject) {
            case "none" -> settings.deadLetterSubject("none");
            case "own" -> settings.deadLetterSubject(fixture.deadLetters());
            default -> stream.metadata(Map.of("broker.dead_letter", fixture.deadLetters()));
        }
        fixture.management().addStream(stream.build());
        fixture.publish("a", "bad");

        fixture.start(fixture.consumerSettings(), settings, this::handle);

        fixture.awaitAllAcknowledged(1);
        assertThat(calls).hasSize(5);
        assertThat(fixture.deadLetterCount()).isEqualTo(subject.equals("none") ? 0 : 1);
    }

    @Test
    void shouldEndAtMaxDeliver() throws Exception {
        fixture.createStream().publish("a", "bad");

        fixture.start(fixture.consumerSettings().maxDeliver(7), settings(), this::handle);

        fixture.awaitAllAcknowledged(1);
        assertThat(calls).hasSize(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHaveAProblemOnlyWhileTheyStopTheConsumer(boolean isByKey) throws Exception {
        fixture.createStream();
        StreamListenerContainer listener = fixture.start(
                fixture.consumerSettings().maxAckPending(2).orderByKey(isByKey), settings(), this::handle);
        fixture.publish("a", key("ann"), "bad");
        fixture.publish("a", key("bob"), "good");
        awaitRetriesBeyondTheFifth();
        await().until(() -> done.contains("good"));
        assertThat(listener.getProblem()).isNull();

        // when
        fixture.publish("a", key("ann"), isByKey ? "second" : "bad");
        fixture.publish("a", key("ann"), "third");

        // then
        await().untilAsserted(() ->
                assertThat(listener.getProblem()).contains("max-ack-pending", "set a dead letter subject"));
        assertThat(done).containsExactly("good");
        isDown = false;
        fixture.awaitAllAcknowledged(4);
        await().until(() -> listener.getProblem() == null);
    }

    private static Headers key(String key) {
        return new Headers().put("Nats-Msg-Key", key);
    }
}
