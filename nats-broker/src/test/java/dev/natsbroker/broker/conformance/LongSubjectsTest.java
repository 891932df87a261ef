package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A raised {@code max_control_line} admits subjects that no stream can store. */
class LongSubjectsTest {
    @Test
    void shouldStoreTheLongestSubjectAndRejectALongerOne(@TempDir Path store) {
        String longest = "S." + "x".repeat(65_533);
        try (TestServer server =
                        EmbeddedServer.start("max_control_line: 100000, jetstream { store_dir: '" + store + "' }");
                JetStreamWire js = new JetStreamWire(server)) {
            js.stream("S", "'storage':'file','allow_atomic':true");

            assertThat(js.publish(longest + "x", "a")).contains("subject exceeds");
            assertThat(js.publish(
                            longest + "x", "a", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1", "Nats-Batch-Commit: 1"))
                    .contains("subject exceeds");
            js.publish(longest, "a");
            assertThat(js.apiJson("STREAM.MSG.GET.S", "{'seq':1}")
                            .at("/message/subject")
                            .asString())
                    .isEqualTo(longest);
        }
    }
}
