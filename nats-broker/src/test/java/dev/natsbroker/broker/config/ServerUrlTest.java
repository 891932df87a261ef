package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerUrlTest {
    @ParameterizedTest
    @CsvSource({
        "nats://hub:7422, nats, hub, 7422, ''",
        "hub.example.com, nats, hub.example.com, 0, ''",
        "TLS://HUB.Example.com.:1, TLS, HUB.Example.com., 1, ''",
        "ws://[::1]:80/nats/, ws, ::1, 80, /nats/",
        "nats://10.0.0.1:, nats, 10.0.0.1, 0, ''",
        "nats://nats_1:6222, nats, nats_1, 6222, ''",
        "nats_1:6222, nats, nats_1, 6222, ''",
        "nats_1, nats, nats_1, 0, ''",
        "nats://nats_1:, nats, nats_1, 0, ''",
        "wss://Shop_Nats_1.shop_default./a%20b, wss, Shop_Nats_1.shop_default., 0, /a b",
        "nats-route://hub.1ns:6222/, nats-route, hub.1ns, 6222, /",
        "nats://10-0-0-1.1ns:6222, nats, 10-0-0-1.1ns, 6222, ''"
    })
    void shouldReadHostPortAndPath(String text, String scheme, String host, int port, String path) {
        assertThat(ServerUrl.parse(text)).isEqualTo(new ServerUrl(scheme, host, port, null, path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hub", "nats_1", "hub.1ns"})
    void shouldReadTheLoginWithAnyHost(String host) {
        assertThat(ServerUrl.parse("nats://a%2Fb:c%40d:e+f@" + host + ":1"))
                .isEqualTo(new ServerUrl("nats", host, 1, new ServerLogin("a/b", "c@d:e+f"), ""));
        assertThat(ServerUrl.parse("token@" + host).login()).isEqualTo(new ServerLogin("token", null));
        assertThat(ServerUrl.parse("nats://u:p@ss@" + host).login()).isEqualTo(new ServerLogin("u", "p@ss"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nats://:1",
                "nats://u:p@",
                "nats_1:x",
                "nats_1:-1",
                "nats_1:99999999999",
                "nats_1:1:2",
                "a_b,c_d",
                "a_b..c",
                "a_%0Ab",
                "10.0.1:4222",
                "10.0.0.256",
                "::1"
            })
    void shouldRejectWhatIsNoHostAndPort(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> ServerUrl.parse(text));
    }

    @Test
    void shouldUnderstandASchemeInUpperCase() {
        assertThat(ServerUrl.parse("WS://hub").withLeafNodePort().port()).isEqualTo(80);
        assertThat(ServerUrl.parse("WSS://hub").withLeafNodePort().port()).isEqualTo(443);
    }
}
