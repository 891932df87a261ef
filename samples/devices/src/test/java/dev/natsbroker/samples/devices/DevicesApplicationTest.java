package dev.natsbroker.samples.devices;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The readings are those that the sensor publishes at the start. */
@SpringBootTest
@EmbeddedNats(config = "mqtt { listen: '127.0.0.1:-1' }")
@Tag("full")
class DevicesApplicationTest {
    /** Catches a hang, and leaves a busy machine all the time that it needs. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Autowired
    NatsAssertions nats;

    @Autowired
    Sensor sensor;

    @Test
    void shouldProcessTheReadings() {
        nats.published("rooms.attic.temperature")
                .awaitCount(3, LIMIT)
                .payloads()
                .endsWith("{\"celsius\":27.5}");

        nats.awaitIdle(LIMIT);
    }

    @Test
    void shouldSwitchTheFanOnWithQos1() {
        assertThat(sensor.firstCommand()).succeedsWithin(LIMIT).satisfies(command -> {
            assertThat(command.getPayload()).asString().isEqualTo("on");
            assertThat(command.getQos()).isOne();
        });
    }
}
