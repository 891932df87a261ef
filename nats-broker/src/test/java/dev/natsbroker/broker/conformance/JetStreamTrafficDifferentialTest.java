package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeds;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same random traffic, from seeds, for our broker and a nats-server: what they answer is the same. Only what does not depend
 * on the time is asked for.
 *
 * <p>What other seeds find has to be judged, for the reference errs too: among others, its consumers keep pending what a lowered
 * limit or a purge of a part has removed.
 */
@WithNatsServer
class JetStreamTrafficDifferentialTest {
    @Test
    void shouldServeTheSameTrafficLikeTheReference(@TempDir Path ours, @TempDir Path theirs) {
        // given
        try (TestServer reference = ReferenceServer.start(conf(theirs));
                TestServer broker = EmbeddedServer.start(conf(ours))) {
            for (long seed : Seeds.sweep(200, 10).toArray()) {
                // when, then
                try (JetStreamWire expected = new JetStreamWire(reference);
                        JetStreamWire actual = new JetStreamWire(broker)) {
                    JetStreamTraffic traffic = new JetStreamTraffic(seed, expected, actual);
                    traffic.run();
                    assertThat(traffic.differences()).as("seed " + seed).isEmpty();
                }
            }
        }
    }

    private static String conf(Path directory) {
        return "server_name: s\njetstream { store_dir: \"" + directory + "\" }\n";
    }
}
