package dev.natsbroker.broker.release;

import static dev.natsbroker.broker.release.StoreContents.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import tools.jackson.databind.JsonNode;

/**
 * The identities of their origins, which mirrors store since 0.6.0. KEPT_COPY follows its origin. That of STALE_COPY was created again with other
 * messages, so only the stored identity keeps it from appending those to the old ones.
 */
record RecordedMirrors(StoreContents client) {

    void create(int replicas) throws Exception {
        createOrigin("KEPT", replicas);
        createOrigin("STALE", replicas);
        client.createStream("KEPT_COPY", replicas, "\"mirror\":{\"name\":\"KEPT\"}");
        client.createStream("STALE_COPY", replicas, "\"mirror\":{\"name\":\"STALE\"}");
        publish("STALE", "old 1");
        client.await("STREAM.INFO.STALE_COPY", "/state/last_seq", 1);
        client.api("STREAM.DELETE.STALE", "");
        createOrigin("STALE", replicas);
        publish("STALE", "new 1");
    }

    void write(int half) throws Exception {
        publish("STALE", "new " + (half + 2));
        publish("KEPT", "kept " + (half + 1));
        client.await("STREAM.INFO.KEPT_COPY", "/state/last_seq", half + 1);
        assertThat(eventually(this::stoppedMirror).at("/state/last_seq").asLong())
                .isOne();
    }

    void assertThatWorkContinues() throws Exception {
        write(2);
    }

    private JsonNode stoppedMirror() throws Exception {
        JsonNode info = client.api("STREAM.INFO.STALE_COPY", "");
        if (!info.at("/mirror/error").toString().contains("was created again")) {
            throw new IOException("The mirror has not stopped: " + info);
        }
        return info;
    }

    private void createOrigin(String name, int replicas) throws Exception {
        client.createStream(name, replicas, "\"subjects\":[\"origin." + name + "\"]");
    }

    private void publish(String origin, String payload) throws Exception {
        client.connection().jetStream().publish("origin." + origin, payload.getBytes(UTF_8));
    }
}
