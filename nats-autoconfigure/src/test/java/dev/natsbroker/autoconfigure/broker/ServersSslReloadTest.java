package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Two servers cannot connect until one of them reloads its SSL bundle with the right certificate and authority. */
@Tag("full")
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
class ServersSslReloadTest {
    private static final String FILES = "file:../nats-broker/src/test/resources/tls/";

    /** The properties of both sides, which take a bundle, and for the connecting one a port. */
    enum Link {
        ROUTE(
                "cluster: {name: c, listen: '127.0.0.1:-1', tls.bundle: %s}",
                "cluster: {name: c, listen: '127.0.0.1:-1', tls.bundle: %s, routes: 'nats://127.0.0.1:%d'}"),
        GATEWAY(
                "gateway: {name: a, listen: '127.0.0.1:-1', tls.bundle: %s}",
                "gateway: {name: b, listen: '127.0.0.1:-1', tls.bundle: %s, gateways: [{name: a, url: 'nats://127.0.0.1:%d'}]}"),
        REMOTE_GATEWAY(
                "gateway: {name: a, listen: '127.0.0.1:-1', tls.bundle: %s}",
                "gateway: {name: b, listen: '127.0.0.1:-1', tls.bundle: right, gateways: [{name: a, tls.bundle: %s, url: 'nats://127.0.0.1:%d'}]}"),
        LEAF_NODE(
                "leaf-nodes: {listen: '127.0.0.1:-1', tls: {bundle: %s, verify: true}}",
                "leaf-nodes.remotes: [{url: 'tls://127.0.0.1:%2$d', tls.bundle: right, disabled: true}, {url: 'tls://127.0.0.1:%2$d', tls.bundle: %1$s}]");

        private final String listening;
        private final String connecting;

        Link(String listening, String connecting) {
            this.listening = listening;
            this.connecting = connecting;
        }

        int portOf(NatsBroker broker) {
            URI uri = switch (this) {
                case ROUTE -> broker.clusterUri();
                case GATEWAY, REMOTE_GATEWAY -> broker.gatewayUri();
                case LEAF_NODE -> broker.leafNodeUri();
            };
            return Objects.requireNonNull(uri).getPort();
        }
    }

    private static ApplicationContextRunner server(String block) {
        return BrokerYaml.application(block)
                .withPropertyValues(
                        "spring.ssl.bundle.pem.right.keystore.certificate=" + FILES + "peer.pem",
                        "spring.ssl.bundle.pem.right.keystore.private-key=" + FILES + "peer-key.pem",
                        "spring.ssl.bundle.pem.right.truststore.certificate=" + FILES + "peer-ca.pem",
                        "spring.ssl.bundle.pem.wrong.keystore.certificate=" + FILES + "server-ec.pem",
                        "spring.ssl.bundle.pem.wrong.keystore.private-key=" + FILES + "server-ec-key.pem",
                        "spring.ssl.bundle.pem.wrong.truststore.certificate=" + FILES + "ca.pem");
    }

    @ParameterizedTest
    @CsvSource({
        "ROUTE, wrong, right",
        "ROUTE, right, wrong",
        "GATEWAY, wrong, right",
        "GATEWAY, right, wrong",
        "REMOTE_GATEWAY, right, wrong",
        "LEAF_NODE, wrong, right",
        "LEAF_NODE, right, wrong"
    })
    void shouldConnectWithTheReloadedBundle(Link link, String ofListening, String ofConnecting) {
        server(link.listening.formatted(ofListening))
                .run(listening -> server(
                                link.connecting.formatted(ofConnecting, link.portOf(BrokerYaml.broker(listening))))
                        .run(connecting -> {
                            try (Connection subscriber = Nats.connect(
                                            BrokerYaml.client(listening).build());
                                    Connection publisher = Nats.connect(
                                            BrokerYaml.client(connecting).build())) {
                                // given
                                List<String> received = new CopyOnWriteArrayList<>();
                                subscriber
                                        .createDispatcher(message -> received.add(message.getSubject()))
                                        .subscribe("news");

                                // when
                                ApplicationContext renewing = ofListening.equals("wrong") ? listening : connecting;
                                renewing.getBean(SslBundleRegistry.class)
                                        .updateBundle(
                                                "wrong",
                                                renewing.getBean(SslBundles.class)
                                                        .getBundle("right"));

                                // then
                                await().untilAsserted(() -> {
                                    publisher.publish("news", new byte[0]);
                                    assertThat(received).isNotEmpty();
                                });
                            }
                        }));
    }
}
