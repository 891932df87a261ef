package dev.natsbroker.autoconfigure.binding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.broker.NatsBrokerAutoConfiguration;
import dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.SubjectRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Each property is read as it is written, or rejected with its name. */
@Tag("full")
class StrictBindingTest {
    private static final String READER = """
            nats.broker.authorization.users:
              - user: reader
                password: secret
                permissions:
                  publish:
                    %s
            """;

    private static PropertySource<?> load(PropertySourceLoader loader, String name, byte[] file) {
        ByteArrayResource resource = new ByteArrayResource(file) {
            @Override
            public String getFilename() {
                return name;
            }
        };
        try {
            return loader.load(name, resource).get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static PropertySource<?> yaml(String text) {
        return load(new YamlPropertySourceLoader(), "application.yaml", text.getBytes(StandardCharsets.UTF_8));
    }

    private static PropertySource<?> properties(String text) {
        byte[] file = text.getBytes(StandardCharsets.ISO_8859_1);
        return load(new PropertiesPropertySourceLoader(), "application.properties", file);
    }

    private static PropertySource<?> variables(String... assignments) {
        Map<String, Object> variables = new HashMap<>();
        for (String assignment : assignments) {
            String[] nameAndValue = assignment.split("=", 2);
            variables.put(nameAndValue[0], nameAndValue[1]);
        }
        return new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables);
    }

    /** The last source wins. */
    private static BrokerOptions bind(PropertySource<?>... sources) {
        StandardEnvironment environment = new StandardEnvironment();
        for (PropertySource<?> source : sources) {
            environment.getPropertySources().addFirst(source);
        }
        return NatsBrokerOptionsMapper.bind(environment);
    }

    private static BrokerOptions broker(String block) {
        return bind(yaml("nats.broker:\n" + block.indent(2)));
    }

    private static SubjectRules publishRules(BrokerOptions options) {
        return options.authorization().users().get(0).permissions().publish();
    }

    private static void assertRejected(ThrowingCallable binding, String... parts) {
        assertThatThrownBy(binding).satisfies(failure -> assertRejection(failure, parts));
    }

    private static void assertRejection(Throwable failure, String... parts) {
        assertThat(failure).isNotNull();
        assertThat(NestedExceptionUtils.getMostSpecificCause(failure)).hasMessageContainingAll(parts);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void shouldWarnOfAValueThatTheJvmHasGarbled(CapturedOutput log) {
        PropertySource<?> file = yaml("nats.broker.authorization.token: ${SECRET}");

        bind(file, variables("SECRET=grün-42"));
        assertThat(log).doesNotContain("LC_ALL");

        bind(file, variables("SECRET=gr\uFFFD\uFFFDn-42"));
        assertThat(log)
                .contains("nats.broker.authorization.token has lost", "LC_ALL")
                .doesNotContain("n-42");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0123",
                "007",
                "0x1F",
                "0b11",
                "1e3",
                "1_000",
                "+5",
                "1.10",
                ".5",
                ".inf",
                "12:30",
                "yes",
                "No",
                "on",
                "OFF",
                "True",
                "&anchor 0123",
                "!!int 0123"
            })
    void shouldRejectTextThatYamlChanges(String written) {
        assertRejected(
                () -> broker("authorization:\n  user: app\n  password: " + written),
                "nats.broker.authorization.password",
                "4:15",
                "in quotes");
        assertRejected(() -> bind(yaml(READER.formatted("deny: [a, " + written + "]"))), "publish.deny[1]");
        assertRejected(() -> bind(yaml(READER.formatted("deny: " + written))), "publish.deny");
        assertRejected(() -> broker("accounts: {A: {users: [{user: " + written + " }]}}"), "accounts.A.users[0].user");
    }

    @ParameterizedTest
    @ValueSource(strings = {"123456", "-7", "0", "1.5", "true", "123456789012345678901234567890", "2026-01-31", "a#b"})
    void shouldKeepTextThatYamlDoesNotChange(String written) {
        assertThat(broker("authorization: {user: \"😀\", password: " + written + "}")
                        .authorization()
                        .password())
                .isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldFindValuesInFilesOfOtherSystems(String encoding) throws IOException {
        byte[] file = "\uFEFFpin: &pin 42\r\nnats.broker.authorization:\r\n  user: 7\r\n  password: *pin\r\n"
                .getBytes(encoding);

        BrokerOptions options = bind(load(new YamlPropertySourceLoader(), "application.yaml", file));

        assertThat(options.authorization().password()).isEqualTo("42");
    }

    @Test
    void shouldKeepSecretsOutOfTheMessage() {
        assertThatThrownBy(() -> broker("authorization.token: 07654321"))
                .rootCause()
                .hasMessageNotContainingAny("7654321", "2054353");
    }

    @Test
    void shouldFollowPlaceholders() {
        assertRejected(
                () -> bind(yaml("pin: 0123\nsecret: ${pin}\nnats.broker.authorization.token: ${secret}")),
                "pin (",
                "nats.broker.authorization.token");
        assertThat(bind(yaml("pin: 0123\nnats.broker.authorization.token: ${pin}"), variables("PIN=0456"))
                        .authorization()
                        .token())
                .isEqualTo("0456");
    }

    @Test
    void shouldRejectPlaceholdersWithoutAValue() {
        assertRejected(() -> broker("jetstream.key: ${NO_SUCH}"), "jetstream.key", "set NO_SUCH");
        assertRejected(() -> broker("jetstream.key: ${NO_SUCH:}"), "jetstream.key", "would not be encrypted");
        assertRejected(() -> broker("jetstream.ek: ${NO_SUCH}"), "jetstream.", "set NO_SUCH");
        assertRejected(() -> broker("authorization.token: ${NO_SUCH}"), "authorization.token", "set NO_SUCH");
        assertRejected(() -> bind(yaml(READER.formatted("deny: ${NO_SUCH}.>"))), "publish.deny", "set NO_SUCH");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deny: >",
                "deny: |-",
                "deny:",
                "deny: ~",
                "deny: ''",
                "deny: ${NO_SUCH:}",
                "deny:\n          - >",
                "deny: [a, ~]",
                "deny: >\n          a\n          b",
                "allow: >",
                "allow: []",
                "allow:"
            })
    void shouldRejectPermissionsThatWouldNotHold(String line) {
        assertRejected(
                () -> bind(yaml(READER.formatted(line))),
                "nats.broker.authorization.users[0].permissions.publish." + line.substring(0, line.indexOf(':')));
    }

    @Test
    void shouldKeepPermissionsThatAreReadAsWritten() {
        assertThat(publishRules(bind(yaml(READER.formatted("deny: \">\""))))).isEqualTo(SubjectRules.deny(">"));
        assertThat(publishRules(bind(yaml(READER.formatted("deny: []"))))).isEqualTo(SubjectRules.allowAll());
        assertThat(publishRules(bind(yaml(READER.formatted("deny: >\n          a.>,\n          b")))))
                .isEqualTo(SubjectRules.deny("a.>", "b"));
    }

    @Test
    void shouldCheckPropertiesFilesAndVariables() {
        String user = "nats.broker.authorization.users[0].user=a\n";
        String deny = user + "nats.broker.authorization.users[0].permissions.publish.deny=";
        String variable = "NATS_BROKER_AUTHORIZATION_USERS_0_";

        assertThat(publishRules(bind(properties(deny + ">")))).isEqualTo(SubjectRules.deny(">"));
        assertThat(publishRules(bind(variables(variable + "USER=a", variable + "PERMISSIONS_PUBLISH_DENY_0=>"))))
                .isEqualTo(SubjectRules.deny(">"));
        assertRejected(() -> bind(properties(deny)), "publish.deny", "is empty");
        assertRejected(() -> bind(properties(deny + "\">\"")), "publish.deny", "quotes");
        assertRejected(() -> bind(properties(deny + "[a,b]")), "publish.deny", "brackets");
        assertRejected(() -> bind(properties("nats.broker.accounts.$SYS.users[0].user=a")), "accounts[$SYS]");
        assertRejected(() -> bind(variables("NATS_BROKER_AUTHORIZATION_TOKEN=")), "authorization.token is empty");
        assertRejected(() -> bind(variables(variable + "USER=a", variable + "PASSWORD=")), "users[0].password");
        assertRejected(() -> bind(variables("NATS_BROKER_AUTHORIZATION_TOKN=a")), "NATS_BROKER_AUTHORIZATION_TOKN");
        assertRejected(() -> bind(variables("NATS_BROKER_ACCOUNTS_MY_APP_USERS_0_USER=a")), "underscore");
    }

    @Test
    void shouldCheckOnlyTheValueThatWins() {
        String block = "nats.broker.authorization: {token: 0123, default-permissions.publish.allow: []}";

        BrokerOptions options = bind(
                yaml(block),
                variables(
                        "NATS_BROKER_AUTHORIZATION_TOKEN=0123",
                        "NATS_BROKER_AUTHORIZATION_DEFAULTPERMISSIONS_PUBLISH_ALLOW_0=a"));

        assertThat(options.authorization().token()).isEqualTo("0123");
        assertThat(options.authorization().defaultPermissions().publish()).isEqualTo(SubjectRules.allow("a"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            authorization: {}                                                | authorization
            authorization:                                                   | authorization
            authorization: {users: []}                                       | authorization.users
            authorization: {token: ~}                                        | authorization.token
            authorization: {token: ' '}                                      | authorization.token
            authorization: {user: '', password: ''}                          | authorization.user
            authorization: {password: secret}                                | authorization.password
            authorization: {user: a, password: null}                         | authorization.password
            authorization.users: [{user: a, permissions: {}}]                | users[0].permissions
            authorization.users: [{user: a, permissions: {publish: ''}}]     | permissions.publish
            authorization.users: [{user: a, allowed-connection-types: []}]   | allowed-connection-types
            accounts: {}                                                     | accounts
            accounts: {APP: {users: []}}                                     | accounts.APP.users
            accounts.A.exports: [{stream: s, accounts: []}]                  | exports[0].accounts
            websocket: {port: -1, no-tls: true, token: ''}                   | websocket.token
            mqtt: {port: -1, token: ''}                                      | mqtt.token
            websocket: {allowed-origins: []}                                 | allowed-origins
            cluster: {port: -1, user: '', password: ''}                      | cluster.user
            cluster: {port: -1, user: a, password: ''}                       | cluster.password
            cluster.permissions.import.allow: []                             | import.allow
            gateway: {name: a, port: -1, user: ''}                           | gateway.user
            leaf-nodes: {port: -1, users: []}                                | leaf-nodes.users
            leaf-nodes.users: [{user: a, password: b, account: ''}]          | users[0].account
            leaf-nodes.remotes: [{urls: 'nats://127.0.0.1', deny-exports: }] | deny-exports
            tls: {pinned-certs: []}                                          | pinned-certs
            """)
    void shouldRejectEmptyValuesThatWouldMeanOpen(String block, String property) {
        assertThatThrownBy(() -> broker(block)).hasStackTraceContaining(property);
    }

    @Test
    void shouldTakeAnEmptyLoginBesideAnotherAsNone() {
        assertThat(broker("authorization: {user: '', password: '', users: [], token: t}")
                        .authorization()
                        .token())
                .isEqualTo("t");
        assertThat(broker("accounts: {A: {users: []}, B: {users: [{user: b}]}}").accounts())
                .containsOnlyKeys("A", "B");
        assertThat(broker("cluster: {user: '', password: ''}").cluster().enabled())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            $SYS   | "[$SYS]"
            a/b    | "[a/b]"
            büro   | "[büro]"
            '*'    | "[*]"
            -a     | "[-a]"
            0123   | in quotes
            NO     | in quotes
            1.10   | in quotes
            """)
    void shouldRejectKeysThatChange(String key, String advice) {
        assertRejected(() -> broker("accounts: {" + key + ": {users: [{user: a}]}}"), "nats.broker.accounts", advice);
    }

    @Test
    void shouldRejectKeysThatSpringMixesUp() {
        assertRejected(() -> broker("accounts: {a-b.users: [{user: a}], AB.users: [{user: b}]}"), "'a-b' and 'AB'");
    }

    @Test
    void shouldKeepKeysThatAreReadAsWritten() {
        BrokerOptions options = broker("""
                accounts:
                  "[$SYS]": {users: [{user: a}]}
                  "[app]": {users: [{user: b}]}
                  "[APP]": {users: [{user: c}]}
                  My_App-2: {users: [{user: d}]}
                  42: {users: [{user: e}]}
                  "0123": {users: [{user: f}]}
                server-metadata: {a.b: c}
                """);

        assertThat(options.accounts()).containsOnlyKeys("$SYS", "app", "APP", "My_App-2", "42", "0123");
        assertThat(options.accounts().get("APP").users().get(0).user()).isEqualTo("c");
        assertThat(options.identity().metadata()).containsEntry("a.b", "c");
    }

    @Test
    void shouldRejectNumbersThatMeanSomethingElse() {
        assertRejected(() -> broker("authorization.timeout: 2"), "authorization.timeout", "2s or 2ms");
        assertRejected(() -> broker("jetstream.sync-interval: 10"), "sync-interval", "10s or 10ms");
        assertRejected(() -> broker("max-connections: 0100"), "max-connections", "as 64");
        assertThat(broker("authorization.timeout: 500").authTimeout()).isEqualTo(Duration.ofMillis(500));
        assertThat(broker("max-connections: 1_000").limits().maxConnections()).isEqualTo(1000);
        assertThat(broker("tls: {min-version: 1.3, handshake-first: yes}").tls())
                .isNotNull();
    }

    @Test
    void shouldSwitchJetStreamOnByItsBlock() {
        assertThat(broker("jetstream.store-dir: data").jetStream().enabled()).isTrue();
        assertThat(broker("jetstream: {store-dir: data, enabled: false}")
                        .jetStream()
                        .enabled())
                .isFalse();
    }

    private static ApplicationContextRunner application(Class<?> autoConfiguration, String yaml) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(autoConfiguration))
                .withPropertyValues("nats.startup=on-demand", "nats.broker.host=127.0.0.1", "nats.broker.port=0")
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(yaml(yaml)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123", "''"})
    void shouldNotStartTheBrokerOfAnApplication(String token) {
        application(
                        NatsBrokerAutoConfiguration.class,
                        "nats.broker: {enabled: true, authorization.token: " + token + "}")
                .run(context -> assertRejection(context.getStartupFailure(), "nats.broker.authorization.token"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            password: 0123                                                     | nats.password
            connections.b.token: 1e3                                           | nats.connections.b.token
            options.password: off                                              | nats.options.password
            jetstream.streams.A.subjects: >                                    | streams.A.subjects
            auth-callout.oidc.publish: >                                       | oidc.publish
            auth-callout.oidc.audiences: [0123]                                | oidc.audiences[0]
            auth-callout.oidc.roles: {a: {account: NO}}                        | roles.a.account
            auth-callout.oidc.roles: {'nats:admin': {publish: a}}              | [nats:admin]
            auth-callout.oidc.roles: {nats.admin: {publish: a}}                | brackets
            auth-callout.oidc.roles: {Admin: {publish: a}, admin: {publish: b}} | 'Admin' and 'admin'
            """)
    void shouldCheckTheClientSide(String line, String part) {
        application(NatsAutoConfiguration.class, "nats." + line)
                .run(context -> assertRejection(context.getStartupFailure(), part));
    }

    record Own(String code) {}

    @Test
    void shouldLeaveThePropertiesOfTheApplicationAlone() {
        Binder binder = new Binder(ConfigurationPropertySources.from(yaml("nats.own.code: 0123")));

        Own own =
                binder.bindOrCreate("nats.own", Bindable.of(Own.class), new StrictBinding().apply(BindHandler.DEFAULT));

        assertThat(own.code()).isEqualTo("83");
    }

    @Test
    void shouldLeaveAloneWhatIsReadAsMeant() {
        application(NatsAutoConfiguration.class, """
                nats:
                  username: app
                  password: 123456
                  request-timeout: 500
                  options.noecho: yes
                  auth-callout.oidc.roles: {"[nats:admin]": {publish: [">"], subscribe: []}}
                """).run(context -> {
            NatsProperties properties = context.getBean(NatsProperties.class);
            assertThat(properties.getPassword()).isEqualTo("123456");
            assertThat(properties.getAuthCallout().getOidc().getRoles()).containsOnlyKeys("nats:admin");
        });
    }
}
