package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.monitoring.refusals.Counted;
import dev.natsbroker.broker.refusal.RefusalCause;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The counts of refusals, as an operator sees them. */
@Tag("full")
class RefusalPagesTest {
    @Test
    void shouldShowARefusalOnItsPageAndInTheMeter() {
        try (MonitoredBroker broker = MonitoredBroker.start();
                BrokerMeters meters = new BrokerMeters(broker.view());
                WireClient client = broker.connect(",\"name\":\"careless\"")) {
            MeterRegistry registry = new SimpleMeterRegistry();
            meters.bindTo(registry);
            assertThat(broker.json("/refusalz").path("causes")).isEmpty();

            client.send("SUB a..b 1\r\nSUB .c 2\r\n");

            JsonNode cause = broker.json("/refusalz?cause=invalid_subject").at("/causes/0");
            assertThat(cause.path("total").asInt()).isEqualTo(2);
            assertThat(cause.at("/recent/0/party").asString()).isEqualTo("\"careless\" at 127.0.0.1");
            assertThat(registry.get("nats.broker.refusals")
                            .tag("cause", "invalid_subject")
                            .functionCounter()
                            .count())
                    .isEqualTo(2);
            assertThat(broker.get("/refusalz?cause=none").statusCode()).isEqualTo(400);
        }
    }

    @Test
    void shouldCountAMessageThatTheDiskHasNotTaken(@TempDir Path folder) {
        SimulatedDisk disk = new SimulatedDisk(1);
        try (MonitoredBroker broker = MonitoredBroker.startWithJetStream(folder, UnaryOperator.identity(), disk);
                WireClient client = broker.connect()) {
            client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
            disk.failForce(1);

            assertThat(client.request("S", "x")).contains("error");
            assertThat(Counted.assertCounted(broker.view().refusals(), RefusalCause.STORE_FAILED).stream())
                    .isEqualTo("S");
        }
    }
}
