package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that learns of another cluster twice must connect to it once, because each connection would carry every message. */
class OneGatewayPerClusterTest {
    @AutoClose
    private final SimulatedNetwork network = SimulatedNetwork.ofTwoClusters();

    private final SimulatedServer sender = network.servers().get(1);
    private final SimulatedServer remote = network.servers().get(2);

    @Test
    void shouldSendOnceIfARouteTellsOfTheClusterDuringTheStart() {
        sender.stop();

        sender.startSlowly();

        assertThatAMessageArrivesOnce();
    }

    @ParameterizedTest
    @ValueSource(strings = {"7222", "7999"})
    void shouldSendOnceIfTheClusterIsConfiguredTwice(String port) {
        String again = "{ name: C2, url: \"nats://%s:%s\" }".formatted(remote.address(), port);
        sender.stop();
        sender.configure(sender.conf().replace("gateways: [", "gateways: [" + again + ", "));

        sender.start();

        assertThatAMessageArrivesOnce();
    }

    private void assertThatAMessageArrivesOnce() {
        SimulatedClient subscriber = network.connect("subscriber", remote, "A");
        subscriber.subscribe("news", null);
        network.pass(Duration.ofSeconds(5));

        network.connect("publisher", sender, "A").publish("news", null, "hello");
        network.pass(Duration.ofSeconds(1));

        assertThat(subscriber.takeArrivals()).extracting(Arrival::text).containsExactly("hello");
    }
}
