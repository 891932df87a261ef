package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.Tokens;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hosts that the options with an HTTP URL accept. */
class HttpUrlsTest {
    private static BrokerOptions load(String conf) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://jwt_1:9090/jwt", "HTTPS://jwt.1ns/jwt/", "https://JWT.example./", "http://[::1]/"})
    void shouldAcceptAResolverAtAnyHost(String url) {
        String trusted = "trusted: [" + Tokens.key(NKey.Type.OPERATOR).publicKey() + "]\n";

        assertThat(load(trusted + "resolver: 'URL(" + url + ")'")
                        .authorization()
                        .operator()
                        .accountUrl())
                .isEqualTo(URI.create(url));
    }

    @Test
    void shouldAcceptOnlyAnIssuerThatABrowserCanBeAllowedToReach() {
        String console = "console { port: 8280, oidc { issuer: '%s', client_id: c } }";

        assertThatCode(() -> new ConsoleCheck(load(console.formatted("https://login.1ns"))).requireValid())
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> new ConsoleCheck(load(console.formatted("https://login_1"))).requireValid())
                .hasMessageContaining("has an underscore");
    }
}
