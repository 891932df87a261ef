package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import io.nats.client.impl.Headers;

/** The waiting delayed messages that a mirror stores since 0.8.0, and hides from its consumers. */
record RecordedMirroredDelays(StoreContents client) {

    void create(int replicas) throws Exception {
        client.createStream("WAKEUPS", replicas, "\"subjects\":[\"wakeups\"],\"allow_msg_schedules\":true");
        client.createStream("WAKEUPS_COPY", replicas, "\"mirror\":{\"name\":\"WAKEUPS\"}");
        client.createConsumer("WAKEUPS_COPY", "all", "\"deliver_policy\":\"all\"");
    }

    void write(int half) throws Exception {
        Headers delay = new Headers().put("Nats-Schedule", "@delay " + RecordedDelays.LONG_DELAY.toMillis() + "ms");
        client.connection().jetStream().publish("wakeups", delay, "much later".getBytes(UTF_8));
        client.connection().jetStream().publish("wakeups", ("now " + half).getBytes(UTF_8));

        client.await("STREAM.INFO.WAKEUPS_COPY", "/state/messages", 2L * (half + 1));
        Message message = client.pull("WAKEUPS_COPY.all");
        assertThat(message.getData()).asString(UTF_8).isEqualTo("now " + half);
        message.ackSync(Await.LIMIT);
    }

    void assertThatWorkContinues() throws Exception {
        write(2);
    }
}
