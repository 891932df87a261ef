package dev.natsbroker.spring.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import io.nats.client.Connection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueGroupsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final DefaultNatsConnectionFactory connections =
            new DefaultNatsConnectionFactory("groups", nats::options, BrokerFixture.SETTINGS);

    @AfterEach
    void disconnect() {
        connections.destroy();
    }

    @Test
    void shouldNameTheRemedyIfTheSocketCannotRestoreAName() {
        assertThat(QueueGroups.forClient(nats.client(), "billing")).isEqualTo("billing");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> QueueGroups.forClient(nats.client(), "billing.v1"))
                .withMessageContainingAll("'billing.v1'", "FilteringDataPort");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.b c", "a.b\tc", "a.b\r\nPING", "a.b\nc"})
    void shouldLetNoWhiteSpaceIntoAControlLine(String group) {
        Connection connection = connections.getConnection();

        assertThatIllegalArgumentException().isThrownBy(() -> QueueGroups.forClient(connection, group));
    }
}
