package dev.natsbroker.spring.client.dial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.nats.client.Options;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerUrlsTest {
    private static String parsed(String url) {
        Options options = new TrustTrackingBuilder().server(url).build();
        return ServerUrls.readable(options.getServers().get(0).toString());
    }

    @ParameterizedTest
    @CsvSource({
        "host, nats://host:4222",
        "host:1, nats://host:1",
        "tls://host, tls://host:4222",
        "nats://host:, nats://host:4222",
        "nats://host/, nats://host:4222/",
        "nats://host., nats://host.:4222",
        "ws://host/, ws://host:80/",
        "WSS://host/, wss://host:443/",
        "wss://host/path, wss://host:443/path",
        "wss://a:b%40@host/path/, wss://a:b%40@host:443/path/",
        "wss://host:1/path, wss://host:1/path",
        "wss://[::1]/path, wss://[::1]:443/path",
        "nats://[::1], nats://[::1]:4222",
        "nats_1, nats://nats_1:4222",
        "a:b@nats_1:1, nats://a:b@nats_1:1",
        "tls://_z1_.Z0_.:1, tls://_z1_.z0_.:1",
        "ws://hub.1ns/path, ws://hub.1ns:80/path"
    })
    void shouldReadAUrlAsTheGoClientDoes(String url, String expected) {
        assertThat(parsed(url)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ws://host", "wss://host", "wss://a:b@host", "ws://[::1]", "ws://nats_1"})
    void shouldKeepTheDefaultPortOfJnatsForAWebSocketUrlWithoutAPath(String url) {
        assertThat(parsed(url)).isEqualTo(url + ":4222");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats://a b", "nats://1.2.3.999", "nats://a..b_c", "http://nats_1"})
    void shouldStillRejectAnInvalidUrl(String url) {
        assertThatIllegalArgumentException().isThrownBy(() -> parsed(url));
    }
}
