package dev.natsbroker.broker.mqtt.durability;

import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import dev.natsbroker.broker.runtime.Sweep;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;

/** Runs the {@link SessionModel} on one server. */
@Tag("full")
class SessionModelTest {

    @Sweep(4)
    void shouldDeliverWhatWasAcknowledgedInOrderAndQos2Once(long seed) {
        Random random = new Random(seed);
        try (RestartableServer server =
                RestartableServer.onManualClock(seed).mqtt("ack_wait: 1h").start()) {
            SessionModel model = new SessionModel(random, () -> {
                // Takeovers in quick succession would be delayed.
                server.advance(Duration.ofMillis(1100));
                return server;
            });

            model.run(5, 60, () -> {
                Ending ending = Ending.values()[random.nextInt(Ending.values().length)];
                server.restart(ending);
                return ending.name();
            });
        }
    }
}
