package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import org.junit.jupiter.api.Test;

class BindFailedExceptionTest {
    @Test
    void shouldPutAnIpV6AddressInBrackets() {
        assertThat(BindFailedException.of("::1", 4222, new IllegalStateException("Address already in use")))
                .hasMessage(
                        "Error listening on port: [::1]:4222, \"listen tcp [::1]:4222: bind: address already in use\"");
    }

    @Test
    void shouldSayThatThereIsNoSuchHost() {
        for (Exception cause : List.of(new UnresolvedAddressException(), new UnknownHostException("no.such"))) {
            assertThat(BindFailedException.of("no.such", 4222, new IllegalStateException(cause)))
                    .hasMessage("Error listening on port: no.such:4222, \"listen tcp: lookup no.such: no such host\"");
        }
    }
}
