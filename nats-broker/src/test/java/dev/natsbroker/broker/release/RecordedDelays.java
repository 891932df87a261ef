package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.time.Duration;

/** Delayed messages, which a stream stores since 0.7.0. One waits in a stream with interest retention, whose consumer has passed it. */
record RecordedDelays(StoreContents client) {
    /** So that it waits whenever the store is opened, unless the clock is set ahead. */
    static final Duration LONG_DELAY = Duration.ofDays(50 * 365);

    void create(int replicas) throws Exception {
        client.createStream(
                "REMINDERS",
                replicas,
                "\"subjects\":[\"reminders\"],\"retention\":\"interest\",\"allow_msg_schedules\":true");
        client.createConsumer("REMINDERS", "all", "\"deliver_policy\":\"all\"");
        publish("much later", LONG_DELAY);
    }

    void write(int half) throws Exception {
        publish("soon " + half, Duration.ofMillis(1));
        assertThatNextIs("soon " + half, 1);
    }

    void assertThatWorkContinues() throws Exception {
        write(2);
    }

    /** For a server whose clock is ahead by {@link #LONG_DELAY}. */
    void assertThatTheWaitingOneArrives() throws Exception {
        assertThatNextIs("much later", 0);
    }

    private void publish(String payload, Duration delay) throws Exception {
        Headers headers = new Headers().put("Nats-Schedule", "@delay " + delay.toMillis() + "ms");
        client.connection().jetStream().publish("reminders", headers, payload.getBytes(UTF_8));
    }

    private void assertThatNextIs(String payload, int stillWaiting) throws Exception {
        Message message = client.pull("REMINDERS.all");
        assertThat(message.getSubject()).isEqualTo("reminders");
        assertThat(message.getData()).asString(UTF_8).isEqualTo(payload);
        message.ackSync(Await.LIMIT);
        client.await("STREAM.INFO.REMINDERS", "/state/messages", stillWaiting);
    }
}
