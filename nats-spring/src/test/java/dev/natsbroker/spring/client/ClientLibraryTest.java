package dev.natsbroker.spring.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.impl.DataPort;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ClientLibraryTest {
    interface PortWithAnotherWrite extends DataPort {
        void send(ByteBuffer bytes);
    }

    @Test
    void shouldNoticeAWayAroundTheFilters() {
        assertThatThrownBy(() -> SocketCheck.requireAllBytesFiltered(PortWithAnotherWrite.class))
                .hasMessageContaining("send(");
    }

    @Test
    void shouldPreloadClassesThatExist() {
        assertThat(ClientClasses.NAMES)
                .allSatisfy(name -> assertThat(Class.forName(name)).isNotNull());
    }
}
