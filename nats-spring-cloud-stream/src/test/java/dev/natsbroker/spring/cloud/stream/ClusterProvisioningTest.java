package dev.natsbroker.spring.cloud.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.JetStreamManagement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;

/** What the binder creates outlasts one server. */
@EmbeddedNats(servers = 3)
@Tag("full")
class ClusterProvisioningTest {

    private static int replicasOf(BinderFixture fixture, String subject) {
        return fixture.jetStream().execute(connection -> {
            JetStreamManagement streams = connection.jetStreamManagement();
            return streams.getStreamInfo(streams.getStreamNames(subject).get(0))
                    .getConfiguration()
                    .getReplicas();
        });
    }

    @Test
    void shouldReplicateStreamsAndDeadLetters(NatsBroker broker) {
        try (BinderFixture fixture = new BinderFixture(broker)) {
            ExtendedConsumerProperties<NatsConsumerProperties> properties = BinderFixture.consumer();
            properties.getExtension().setAutoBindDlq(true);

            fixture.receive("orders", "billing", properties);

            assertThat(replicasOf(fixture, "orders")).isEqualTo(3);
            assertThat(replicasOf(fixture, "dead.>")).isEqualTo(3);
        }
    }

    @Test
    void shouldKeepANumberThatIsSet(NatsBroker broker) {
        try (BinderFixture fixture = new BinderFixture(broker, "spring.cloud.stream.nats.binder.stream.replicas=1")) {
            fixture.send("prices");

            assertThat(replicasOf(fixture, "prices")).isOne();
        }
    }
}
