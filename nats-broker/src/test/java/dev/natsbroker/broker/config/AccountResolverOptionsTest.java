package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccountResolverOptionsTest {
    private static OperatorOptions load(String resolver) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("resolver: " + resolver + "\n", BrokerOptions.defaults())
                .options()
                .authorization()
                .operator();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "URL(http://accounts.example/jwt/)",
                "url( http://accounts.example/jwt/ )",
                "'URL(\"http://accounts.example/jwt/\")'"
            })
    void shouldReadTheAddressOfAWebServer(String resolver) {
        OperatorOptions options = load(resolver.startsWith("url(") ? '"' + resolver + '"' : resolver);

        assertThat(options.accountUrl()).isEqualTo(URI.create("http://accounts.example/jwt/"));
        assertThat(options.asksServers()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "accounts.example/jwt/", "ftp://accounts.example/", "http:///jwt/", "http://[/"})
    void shouldRejectOtherAddresses(String url) {
        assertThatThrownBy(() -> load("\"URL(" + url + ")\""))
                .hasMessageContaining(":1:0: a resolver of type URL needs an address such as"
                        + " URL(https://host/jwt/v1/accounts/), not \"" + url + '"');
    }

    @Test
    void shouldAskOtherServersForACache() {
        OperatorOptions options = load("{ type: cache, dir: jwt, ttl: \"1h\", limit: 100, timeout: \"1.9s\" }");

        assertThat(options.asksServers()).isTrue();
        assertThat(options.resolver()).isNull();
        assertThat(options.resolverLimits())
                .isEqualTo(new ResolverLimits(100, Duration.ofHours(1), Duration.ofMillis(1900)));
    }
}
