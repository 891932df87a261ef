package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compression, proxies and known URLs in the configuration. */
class LinkOptionsTest {
    private static LeafRemoteOptions remote(String fields) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("leafnodes { remotes: [{ url: 'nats://a:1', " + fields + " }] }", BrokerOptions.defaults())
                .options()
                .leafNodes()
                .remotes()
                .get(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            compression: 1                                    | should be a boolean or a structure
            compression { rtts: ["2s", "1s"] }                | [2s 1s] should be in ascending order
            compression { rtts: ["0s"] }                      | at least one RTT threshold
            compression { rtts: ["1s","2s","3s","4s","5s"] }  | no more than 4
            proxy: "http://a"                                 | Expected proxy to be a map
            proxy { url: "https://u:secret@a" }               | must begin with http://
            proxy { url: "http://u:secret@" }                 | must specify a host
            proxy { url: "http://a:70000" }                   | out of range
            proxy { url: "http://a", password: secret }       | must both be specified
            proxy { url: "http://a", timeout: "-1s" }         | is negative
            tls { verify_cert_and_check_known_urls: true }    | not supported in this context
            """)
    void shouldSayWhatIsWrong(String fields, String error) {
        assertThatThrownBy(() -> remote(fields)).hasMessageContaining(error).hasMessageNotContaining("secret");
    }

    @Test
    void shouldTakeTheCredentialsOfAProxyFromItsUrlAndHideThem() {
        assertThat(remote("proxy { url: 'http://u:secret@p' }").proxy())
                .isEqualTo(new HttpProxyOptions("p", 80, new ServerLogin("u", "secret"), null))
                .asString()
                .doesNotContain("secret");
    }
}
