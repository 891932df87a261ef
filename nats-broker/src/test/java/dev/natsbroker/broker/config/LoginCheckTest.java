package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoginCheckTest {
    private static BrokerOptions load(String conf) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options();
    }

    @ParameterizedTest
    @ValueSource(strings = {"account: NOPE", "user: u, account: NOPE", "users: [ { user: u, account: NOPE } ]"})
    void shouldRejectAnUnknownAccountOfLeafNodes(String fields) {
        assertThatThrownBy(() -> load("leafnodes { port: 7422, authorization { " + fields + " } }")
                        .validate())
                .hasMessage("cannot find local account \"NOPE\" specified in leafnode authorization");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "authorization {} | authorization",
                "authorization { password: secret } | authorization",
                "websocket { port: 8080, no_tls: true, authorization { token: \"\" } } | websocket authorization",
                "leafnodes { port: 7422, authorization { users: [] } } | leafnodes authorization"
            })
    void shouldWarnOfABlockThatAdmitsNobody(String conf, String block) {
        assertThat(load(conf).warnings())
                .anyMatch(warning -> warning.startsWith(block + " names no user and no token"));
    }

    @Test
    void shouldWarnThatTheUsersOfTheServerCountForAnEmptyBlockOfAPort() {
        String conf = "authorization { user: u, password: p }\nleafnodes { port: 7422, authorization { users: [] } }";

        assertThat(load(conf).warnings())
                .anyMatch(warning -> warning.contains("any user of the server can authenticate there"));
    }

    @Test
    void shouldWarnOfAnAccountOfLeafNodesThatHaveToLogIn() {
        String leafNodes = "accounts { EDGE {} }\nleafnodes { port: 7422, authorization { account: EDGE } }\n";

        assertThat(load(leafNodes).warnings()).isEmpty();
        assertThat(load(leafNodes + "authorization { token: t }").warnings())
                .singleElement()
                .asString()
                .contains("\"EDGE\" has no effect");
    }

    @Test
    void shouldRequireAProxyOfAllUsersOfTheLeafNodePort() {
        BrokerOptions options =
                load("leafnodes { authorization { proxy_required: true, users: [ { user: a }, { user: b } ] } }");

        assertThat(options.leafNodes().users())
                .hasSize(2)
                .allMatch(leaf -> leaf.user().proxyRequired());
        assertThatThrownBy(() -> load("leafnodes { authorization { proxy_required: true } }"))
                .hasMessageContaining("proxy_required needs a user");
    }
}
