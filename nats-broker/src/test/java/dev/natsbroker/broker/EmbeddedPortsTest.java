package dev.natsbroker.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.BrokerOptions;
import org.junit.jupiter.api.Test;

/** A broker that an application starts as a library is on the network only with a login or a host. */
class EmbeddedPortsTest {
    private static final BrokerOptions OPEN = BrokerOptions.builder().port(0).build();
    private static final BrokerOptions WITH_LOGIN =
            OPEN.toBuilder().token("secret").build();

    private static boolean isOnLoopback(NatsBroker broker) {
        return broker.view().clientAddress().getAddress().isLoopbackAddress();
    }

    @Test
    void shouldListenOnLoopbackWithoutALogin() {
        try (NatsBroker broker = NatsBroker.start(OPEN)) {
            assertThat(isOnLoopback(broker)).isTrue();
        }
    }

    @Test
    void shouldTakeAReloadThatNamesNoHostEither() {
        try (NatsBroker broker = NatsBroker.start(OPEN)) {
            broker.reload(OPEN);
            broker.reload(WITH_LOGIN);

            assertThat(broker.options().authorization().token()).isEqualTo("secret");
        }
    }

    @Test
    void shouldRefuseAReloadThatWouldOpenAPortToTheNetwork() {
        try (NatsBroker broker = NatsBroker.start(WITH_LOGIN)) {
            assertThat(isOnLoopback(broker)).isFalse();

            assertThatThrownBy(() -> broker.reload(OPEN)).hasMessageContainingAll("login", "nats.broker.host");
        }
    }
}
