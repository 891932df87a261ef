package dev.natsbroker.broker.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.JetStreamManagement;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.nio.file.Path;

/** A recorded stream whose subjects are indexed on disk. They and the message ids are long and alike, so that a small archive exceeds the budget of a small heap. */
record RecordedIndexes(StoreContents client) {
    /** Gives the least budget, 16 MiB. */
    static final String HEAP = "-Xmx48m";

    private static final int KEYS = 7_500;
    private static final int KEYS_IN_JOURNAL = 20;
    private static final int SAMPLES = 25;
    private static final String PADDING = "x".repeat(244);
    private static final String SUBJECT = "keys." + PADDING;

    void write(int half) throws Exception {
        if (half == 0) {
            client.createStream("KEYS", 1, """
                "subjects":["keys.*"],"max_msgs_per_subject":1,"duplicate_window":%d""".formatted(StoreContents.CENTURY_NANOS));
            putAll(0, KEYS - KEYS_IN_JOURNAL);
        } else {
            putAll(KEYS - KEYS_IN_JOURNAL, KEYS);
        }
    }

    private void putAll(int from, int to) throws Exception {
        for (int key = from; key < to; key++) {
            put(key, "id " + key);
        }
    }

    void assertThatWorkContinues(Path stores) throws Exception {
        assertThat(stores).isDirectoryRecursivelyContaining("glob:**/subjects/*.run");
        JetStreamManagement streams = client.connection().jetStreamManagement();
        for (int key = KEYS - 1; key >= 0; key -= KEYS / SAMPLES) {
            assertThat(streams.getLastMessage("KEYS", SUBJECT + key).getSeq()).isEqualTo(key + 1);
            assertThat(put(key, "id " + key).isDuplicate()).isTrue();
            assertThat(put(key, "new id " + key).isDuplicate()).isFalse();
        }
        assertThat(streams.getStreamInfo("KEYS").getStreamState().getMsgCount()).isEqualTo(KEYS);
    }

    private PublishAck put(int key, String id) throws Exception {
        return client.connection()
                .jetStream()
                .publish(SUBJECT + key, new Headers().put("Nats-Msg-Id", PADDING + id), "x".getBytes(UTF_8));
    }
}
