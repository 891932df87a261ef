package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.conf.ConfigException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error has the position of a secret instead of its text. The secrets here are made of Z and 7, which no message has. */
class SecretsInErrorsTest {
    private static final String SECRET = "(?s).*[Z7].*";

    private final Map<String, String> files = new HashMap<>();
    private final Map<String, String> variables = new HashMap<>();

    private LoadedConfig load(String conf) {
        files.put("nats.conf", conf);
        return new ConfigLoader(
                        path -> files.get(path).getBytes(StandardCharsets.UTF_8), variables::get, MappingCheck.NONE)
                .load("nats.conf", BrokerOptions.defaults());
    }

    @Test
    void shouldNameAMisspelledKeyAndAMissingVariable() {
        assertThatThrownBy(() -> load("authorization { user: a, password: b, timeoot: 1 }"))
                .hasMessageContaining("unknown field \"timeoot\"");
        assertThatThrownBy(() -> load("authorization {password:\"b\",timeoot:1}"))
                .hasMessageContaining("unknown field \"timeoot\"");
        assertThatThrownBy(() -> load("server_name: $POD_NAME")).hasMessageContaining("'POD_NAME'");
    }

    @Test
    void shouldReadAKeyRightBehindASecret() {
        assertThat(load("authorization {password:b,user:a}")
                        .options()
                        .authorization()
                        .user())
                .isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$ZZ77",
                "$2b$11$ZZ",
                "ZZ ZZ",
                "'ZZ'ZZ",
                "\"ZZ\\ZZ\"",
                "\"ZZ\\xZZ\"",
                "-ZZ",
                "7.ZZ",
                "7777-ZZ",
                "7777-77-77T77:77:77Z",
                "77777777777777777777777",
                "77kbb",
                "ZZ,ZZ: Z",
                "ZZ;ZZ=Z"
            })
    void shouldGiveThePositionOfAPasswordThatNeedsQuotes(String password) {
        assertThatThrownBy(() -> load("authorization {\n  user: a\n  password: " + password + "\n}\n"))
                .isInstanceOf(ConfigException.class)
                .message()
                .matches("nats\\.conf:3:\\d+: .*")
                .satisfies(message ->
                        assertThat(message.replaceAll("^\\S+|Zulu", "")).doesNotMatch(SECRET));
    }

    @Test
    void shouldNotQuoteASecretOfAnIncludeOrAVariable() {
        files.put("logins.conf", "\nOF_SHOP: $ZZ-77");
        variables.put("OF_SHOP", "$ZZ77");

        assertThatThrownBy(() -> load("include logins.conf"))
                .hasMessageStartingWith("nats.conf:1:")
                .hasMessageContaining("logins.conf:2:")
                .message()
                .doesNotMatch(SECRET);
        assertThatThrownBy(() -> load("authorization { token: $OF_SHOP }"))
                .hasMessageStartingWith("nats.conf:1:")
                .hasMessageContaining("OF_SHOP")
                .message()
                .doesNotMatch(SECRET);
    }

    @Test
    void shouldNotQuoteALoginInThePlaceOfTheUsers() {
        assertThatThrownBy(() -> load("authorization { users: 'a:ZZ' }")).hasMessageEndingWith("got a string");
    }

    @Test
    void shouldNotQuoteASeedInThePlaceOfAPublicKey() {
        assertThatThrownBy(() -> load("trusted_keys: SOA" + "Z".repeat(55)))
                .hasMessageStartingWith("nats.conf:1:")
                .message()
                .doesNotMatch(SECRET);
    }
}
