package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import java.nio.file.Path;

/**
 * A store that was taken over from nats-server, whose files are still in it. Since 0.4.0 the server's own data is then in another directory. The stream
 * INHERITED has got a message from each server, and DROPPED was deleted after the takeover.
 */
record RecordedTakeover(StoreContents client) {

    void writeWithNatsServer() throws Exception {
        client.createStream("INHERITED", 1, "\"subjects\":[\"inherited\"]");
        client.createStream("DROPPED", 1, "\"subjects\":[\"dropped\"]");
        client.createConsumer("INHERITED", "heir", "\"filter_subject\":\"inherited\"");
        client.connection().jetStream().publish("inherited", "before".getBytes(UTF_8));
        client.connection().jetStream().publish("dropped", "before".getBytes(UTF_8));
    }

    void write(int half) throws Exception {
        if (half == 0) {
            client.connection().jetStream().publish("inherited", "after".getBytes(UTF_8));
            client.api("STREAM.DELETE.DROPPED", "");
        }
    }

    void assertThatWorkContinues(Path store) throws Exception {
        assertThat(store.resolve("jetstream/$G/streams/DROPPED")).isDirectory();
        assertThat(client.connection().jetStreamManagement().getStreamNames()).doesNotContain("DROPPED");
        for (String text : new String[] {"before", "after"}) {
            Message message = client.pull("INHERITED.heir");
            assertThat(message.getData()).asString(UTF_8).isEqualTo(text);
        }
    }
}
