package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code default_js_domain} with the empty name, which lets plain requests cross a leaf node connection, and the checks of the option. */
class DefaultDomainTest {
    private static final String ACCOUNT = "accounts { A { users: [{ user: a, password: a }], %s } }\nno_auth_user: a\n";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetPlainRequestsReachTheHub(boolean leafHasJetStream, @TempDir Path folder) {
        String common = "default_js_domain { A: \"\" }\njetstream { enabled: %s, store_dir: '%s' }\n";
        try (TestServer hub = TestServer.start(
                        common.formatted(true, folder.resolve("hub")),
                        ACCOUNT.formatted("jetstream: enabled"),
                        "leafnodes { listen: \"127.0.0.1:-1\" }");
                TestServer leaf = TestServer.start(
                        common.formatted(leafHasJetStream, folder.resolve("leaf")),
                        ACCOUNT.formatted(""),
                        "leafnodes { remotes: [{ url: \"nats://a:a@127.0.0.1:" + hub.leafNodePort()
                                + "\", account: A }] }");
                JetStreamWire atHub = new JetStreamWire(hub);
                JetStreamWire atLeaf = new JetStreamWire(leaf)) {
            atHub.stream("KV_B", "'subjects':['$KV.B.>']");
            Await.until(
                    "the way to the hub",
                    () -> atLeaf.ask("$KV.B.key", "value").status().isEmpty());

            assertThat(atLeaf.state("KV_B").path("messages").asInt()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            default_js_domain { B: hub }           | references non existing account "B"
            default_js_domain { J: hub }           | contains account name "J" with enabled JetStream
            default_js_domain { S: hub }           | system account "S" can not be in default_js_domain
            default_js_domain { A: "a b" }         | contains account "A" with invalid domain name "a b"
            default_js_domain { A: ACK }           | invalid domain name "ACK": use one word other than ACK, FC, SNAPSHOT and EVENT
            jetstream { domain: FC }               | invalid domain name: "FC" is reserved
            jetstream { domain: SNAPSHOT }         | invalid domain name: "SNAPSHOT" is reserved
            jetstream { domain: EVENT }            | invalid domain name: "EVENT" is reserved
            jetstream { extension_hint: perhaps }  | extension_hint "perhaps" is not known: use will_extend or no_extend
            """)
    void shouldRejectWhatCannotWork(String line, String error) {
        assertThatThrownBy(() -> EmbeddedServer.start(
                        "accounts { A {}, J { jetstream: enabled }, S {} }\nsystem_account: S\n" + line))
                .hasMessageContaining(error);
    }
}
