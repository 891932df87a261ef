package dev.natsbroker.spring.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.LogCapture;
import io.nats.client.impl.DataPort;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ClientLibraryTest {
    @RegisterExtension
    final LogCapture log = new LogCapture();

    interface PortWithAnotherWrite extends DataPort {
        void send(ByteBuffer bytes);
    }

    @Test
    void shouldDoWithoutAFeatureWhoseCheckDoesNotLinkAndWarnOnce() {
        ClientLibrary.Assumption unchecked = ClientLibrary.assumeBroken();
        try (unchecked) {
            assertThat(ClientLibrary.supports(ClientLibrary.Feature.CLONED_ACKS, () -> {
                        throw new NoSuchFieldError("gone");
                    }))
                    .isFalse();
            assertThat(ClientLibrary.supports(ClientLibrary.Feature.CLONED_ACKS, () -> {}))
                    .isFalse();
            assertThat(SocketCheck.passes()).isTrue();
        }

        assertThat(log.lines()).singleElement().asString().contains("CLONED_ACKS", "gone", "is slower");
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
