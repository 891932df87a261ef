package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import io.nats.client.NKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** What is typed as in {@code nats.conf} means what it means there, or is refused with its name and the accepted forms. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class ConfFormsTest {

    private static BrokerOptions ofFile(String text) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerYaml.read())
                .options();
    }

    private static PropertySource<?> variables(Map<String, Object> variables) {
        return new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables);
    }

    /** Each line is both YAML and the language of the file. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "write_deadline: \"1m30s\"",
                "ping_interval: \"1.5h\"\nping_max: 5\nlame_duck_duration: \"2m30s\"",
                "max_payload: 2mb\nmax_pending: 10Gi\nmax_control_line: 2k\nmax_conn: 64K",
                "debug: true\nlogtime: false\nlog_size_limit: 1GiB",
                "listen: \"127.0.0.1:4333\"",
                "listen: \"[::1]:4333\"",
                "listen: 4333",
                "http: \"localhost:8222\"",
                "jetstream: true",
                "jetstream: enabled",
                "jetstream: {}",
                "jetstream: false",
                "jetstream: { max_mem: 1G, max_file: 10Gi, sync_interval: \"1m30s\", extension_hint: will_extend }",
                "accounts: { A: {}, B: { jetstream: enabled }, C: { limits: { max_leafnodes: 3 } } }",
                "accounts: { A: { jetstream: { max_mem: -1, max_store: 1gb }, msg_trace: traces } }",
                "accounts: { A: { exports: [ { service: s, latency: { subject: l, sampling: \"50%\" } } ] } }",
                "accounts: { A: { exports: [ { service: s, latency: { subject: l, sampling: headers } } ] } }",
                "accounts: { A: { exports: [ { service: s, latency: l } ] } }",
                "accounts: { B: { imports: [ { stream: { account: A, subject: \"s.>\" }, prefix: a } ] } }",
                "authorization: { users: [ { username: a, pass: b, permissions: { publish: \"orders.>\" } } ] }",
                "authorization: { users: [ { user: a, permissions: { sub: [ a, b ], allow_responses: true } } ] }",
                "authorization: { default_permissions: { publish: a, allow_responses: false } }",
                "cluster: { listen: \"127.0.0.1:6222\", authorization: { user: a, password: b, timeout: \"3s\" } }",
                "cluster: { port: 6222, connect_retries: 5, permissions: { import: a, export: [ b, c ] } }",
                "gateway: { name: a, listen: 7222, gateways: [ { name: b, url: \"nats://b:7222\" } ] }",
                "leafnodes: { remotes: [ { url: \"nats://a\", disabled: true }, { url: \"nats://b\", creds: c } ] }",
                "leafnodes: { listen: 7422, authorization: { users: [ { user: a, password: b } ] } }",
                "mqtt: { listen: 1883, ack_wait: \"1m30s\", reject_qos2_publish: true, authorization: { token: t } }",
                "mqtt: { port: 8883, consumer_replicas: 3, tls: { verify: true, ocsp_peer: true } }\nocsp: true",
                "websocket: { listen: \":8080\", no_tls: true, authorization: { token: t } }",
                "tls: { ocsp_peer: true, handshake_first: \"0.5s\" }\nocsp: true"
            })
    void shouldMeanWhatItMeansInAFile(String text) {
        assertThat(BrokerYaml.read(text)).isEqualTo(ofFile(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            write-deadline: soon                                      | write-deadline              | 1m30s
            authorization.timeout: 0.5                                | authorization.timeout       | 500ms
            authorization.timeout: 2                                  | authorization.timeout       | 2s or 2ms
            ping_interval: 30                                         | ping.interval               | 30s or 30ms
            max-payload: 2 apples                                     | max-payload                 | 10Gi
            max-payload: 1.5                                          | max-payload                 | 10Gi
            max-pending: 99999E                                       | max-pending                 | 10Gi
            max-connections: 10G                                      | max-connections             | 2147483647
            max-connections: 1.5                                      | max-connections             | whole number
            jetstream: perhaps                                        | jetstream.enabled           | true or false
            write-timeout: wait                                       | write-timeout               | close, retry
            tls: true                                                 | tls                         | cert-file, key-file
            listen: localhost                                         | listen                      | host:port
            {listen: 4333, port: 4444}                                | listen                      | keep one
            leafnodes.remotes: [{url: 'nats://a', urls: ['nats://b']}] | remotes[0].url              | keep one
            mappings: {a: b}                                          | mappings.a                  | source
            leafnodes.authorization: {user: a, password: b}           | leafnodes.authorization     | leaf-nodes.users
            authorization.default-permissions.allow-responses: some   | allow-responses             | true, false
            authorization.default-permissions.publish: []             | publish                     | is empty
            authorization.auth-callout: {}                            | auth-callout                | issuer
            authorization.auth-callout: {issuer: A, auth-users: a}    | authorization.auth-callout  | account nkey
            server-metadata: {example.com/zone: a}                    | server-metadata             | brackets
            operator: ''                                              | operator                    | anyone could connect
            authorization: {proxy-required: true, users: [{user: a}]} | proxy-required              | each user
            operator: no-such.jwt                                     | operator                    | no-such.jwt
            trusted-keys: [O1]                                        | trusted-keys                | operator nkey
            resolver: MEMORY                                          | resolver                    | operator mode
            resolver: disk                                            | resolver.type               | full, cache
            resolver.type: full                                       | resolver                    | dir
            resolver-pinned-accounts: []                              | resolver-pinned-accounts    | is empty
            proxies.trusted: [{key: U1}]                              | proxies.trusted             | invalid proxy key
            accounts.A.nkey: A1                                       | accounts.A.nkey             | public nkey
            ocsp: true                                                | ocsp                        | without tls
            ocsp: sometimes                                           | ocsp.mode                   | must, always
            cluster.tls.ocsp-peer: true                               | cluster.tls.ocsp-peer       | without TLS
            tls: {verify: true, ocsp-peer.warn-only: true}            | tls.ocsp-peer               | set verify
            gateway.tls.min-version: '1.1'                            | gateway.tls.min-version     | 1.2 or 1.3
            """)
    void shouldRefuseWithTheNameAndWhatIsAccepted(String text, String name, String advice) {
        assertThatThrownBy(() -> BrokerYaml.read(text))
                .extracting(NestedExceptionUtils::getMostSpecificCause)
                .satisfies(cause -> assertThat(cause).hasMessageContainingAll("nats.broker.", name, advice));
    }

    @Test
    void shouldKeepAReleasedMeaningAndWarn(CapturedOutput output) {
        assertThat(BrokerYaml.read("ping.interval: 120").timing().pingInterval())
                .isEqualTo(Duration.ofMillis(120));
        assertThat(output).contains("nats.broker.ping.interval", "write 120ms or 120s");
    }

    @Test
    void shouldWarnOfWhatHasNoEffect(CapturedOutput output) throws Exception {
        BrokerYaml.application("""
                pid-file: nats.pid
                gateway.connect_retries: 3
                accounts.A.nkey: %s
                """.formatted(Jwts.key(NKey.createAccount(new SecureRandom()))))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll().lines().filter(line -> line.contains("has no effect")))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("nats.broker.pid-file"),
                        line -> assertThat(line).contains("nats.broker.gateway.connect_retries"),
                        line -> assertThat(line).contains("nats.broker.accounts.A.nkey"));
    }

    @Test
    void shouldLetTheStrongerSourceWinInEitherSpelling() {
        BrokerOptions options = BrokerYaml.read(
                BrokerYaml.source("""
                        port: 1
                        ping_max: 3
                        jetstream.store-dir: data
                        cluster.listen: "127.0.0.1:2"
                        accounts.A.users: [{user: a}]
                        """),
                BrokerYaml.source("accounts.A: {}"),
                variables(Map.of(
                        "NATS_BROKER_LISTEN", "${OWN_PORT}",
                        "OWN_PORT", "4333",
                        "NATS_BROKER_PING_MAX", "4",
                        "NATS_BROKER_JETSTREAM", "false",
                        "NATS_BROKER_MAX_PAYLOAD", "2mb",
                        "NATS_BROKER_CLUSTER_PORT", "6333")));

        assertThat(options).isEqualTo(ofFile("""
                port: 4333, ping_max: 4, max_payload: 2mb
                jetstream { enabled: false, store_dir: data }
                cluster { listen: "127.0.0.1:6333" }
                accounts { A { users: [ { user: a } ] } }
                """));
    }

    @Test
    void shouldReadVariablesWithUnderscoresForDashes() throws Exception {
        String issuer = Jwts.key(NKey.createAccount(new SecureRandom()));

        BrokerOptions options = BrokerYaml.read(variables(Map.of(
                "NATS_BROKER_JETSTREAM", "",
                "NATS_BROKER_LEAF_NODES_LISTEN", "127.0.0.1:7422",
                "NATS_BROKER_LEAF_NODES_NO_ADVERTISE", "true",
                "NATS_BROKER_LEAF_NODES_REMOTES_0_URL", "nats://a",
                "NATS_BROKER_LEAF_NODES_REMOTES_0_DENY_IMPORTS", "a",
                "NATS_BROKER_AUTHORIZATION_USERS_0_USER", "a",
                "NATS_BROKER_AUTHORIZATION_USERS_0_PROXY_REQUIRED", "true",
                "NATS_BROKER_AUTHORIZATION_AUTH_CALLOUT_ISSUER", issuer,
                "NATS_BROKER_AUTHORIZATION_AUTH_CALLOUT_AUTH_USERS", "a")));

        assertThat(options).isEqualTo(ofFile("""
                leafnodes { listen: "127.0.0.1:7422", no_advertise: true, remotes: [ { url: "nats://a", deny_imports: a } ] }
                authorization { users: [ { user: a, proxy_required: true } ], auth_callout { issuer: %s, auth_users: [ a ] } }
                """.formatted(issuer)));
    }

    @Test
    void shouldReadTheSameInAnApplication() {
        BrokerYaml.application("{embedded: true, jetstream: false, max_payload: 2mb, write_deadline: 1m30s}")
                .run(context -> {
                    assertThat(context.getBean(NatsBrokerProperties.class).writeDeadline())
                            .isEqualTo(Duration.ofSeconds(90));
                    assertThat(BrokerYaml.broker(context).options().limits().maxPayloadBytes())
                            .isEqualTo(2 * 1024 * 1024);
                    assertThat(BrokerYaml.broker(context).options().jetStream().enabled())
                            .isFalse();
                });
        BrokerYaml.application("authorization.auth-calout.issuer: A")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("auth-calout"));
    }
}
