package dev.natsbroker.broker.cluster.route;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedConfigurationTest {
    private static Map<String, String> digestsWith(String password) {
        String conf = "authorization { users: [{user: a, password: '" + password + "'}] }";
        return SharedConfiguration.digestsOf(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options());
    }

    @Test
    void shouldRevealNothingOfAPlainPassword() {
        assertThat(digestsWith("one")).isEqualTo(digestsWith("two"));
    }

    @Test
    void shouldTellBcryptHashesApart() {
        assertThat(digestsWith("$2a$11$" + "a".repeat(53))).isNotEqualTo(digestsWith("$2a$11$" + "b".repeat(53)));
    }
}
