package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.starter.OperatorKeys.User;
import dev.natsbroker.test.NatsBrokerExtension;
import io.nats.client.Connection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;

/** All ways to be let in that need keys, and WebSocket, as the properties name them. */
@Tag("full")
class LoginsTest {
    private static final OperatorKeys KEYS = new OperatorKeys();

    @RegisterExtension
    static final NatsBrokerExtension operated = NatsBrokerExtension.builder()
            .options(LoginsTest::patient)
            .config(KEYS.configuration() + "websocket { host: 127.0.0.1, port: -1, no_tls: true, handshake_timeout: "
                    + LIMIT.toSeconds() + " }")
            .build();

    private static final User ALONE = KEYS.user(false);

    @RegisterExtension
    static final NatsBrokerExtension keyed = NatsBrokerExtension.builder()
            .options(LoginsTest::patient)
            .config("authorization { users: [ { nkey: " + ALONE.key() + " } ] }")
            .build();

    @RegisterExtension
    static final NatsBrokerExtension tokened = NatsBrokerExtension.builder()
            .options(options -> patient(options).token("first"))
            .build();

    @TempDir
    Path folder;

    private static BrokerOptionsBuilder patient(BrokerOptionsBuilder options) {
        return options.authorization(authorization -> authorization.timeout(LIMIT));
    }

    private static SpringApplicationBuilder application(String server, String... properties) {
        List<String> all = new ArrayList<>(Wait.PROPERTIES);
        all.addAll(List.of(properties));
        all.add("nats.servers=" + server);
        all.add("nats.startup=fail-fast");
        all.add("nats.reconnect.delay=20ms");
        all.add("nats.drain-timeout=0");
        all.add("spring.main.banner-mode=off");
        return new SpringApplicationBuilder(Application.class).properties(all.toArray(String[]::new));
    }

    /** The name of the user as which the application logs in, as the server tells it. */
    private static String login(String server, String... properties) throws Exception {
        try (ConfigurableApplicationContext context =
                application(server, properties).run()) {
            return userOf(context.getBean(Connection.class));
        }
    }

    private static String userOf(Connection connection) throws Exception {
        byte[] info =
                connection.request("$SYS.REQ.USER.INFO", new byte[0], LIMIT).getData();
        return new String(info, StandardCharsets.UTF_8).replaceAll(".*\"user\":\"([^\"]*)\".*", "$1");
    }

    private static String server() {
        return operated.broker().clientUri().toString();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void shouldTakeACredentialsFile() throws Exception {
        User alice = KEYS.user(false);
        Path file = Files.writeString(folder.resolve("alice.creds"), alice.credentials());

        assertThat(login(server(), "nats.credentials-file=file:" + file)).isEqualTo(alice.key());
    }

    @Test
    void shouldFindACredentialsFileByItsPathAlone() throws Exception {
        User alice = KEYS.user(false);
        Files.writeString(folder.resolve("alice.creds"), alice.credentials());

        assertThat(login(server(), "secrets=" + folder, "nats.credentials-file=${secrets}/alice.creds"))
                .isEqualTo(alice.key());
    }

    @Test
    void shouldLogInWithAPasswordThatHasBeenBoundAgain() throws Exception {
        BrokerOptionsBuilder options =
                patient(BrokerOptions.builder().host("127.0.0.1").port(-1));
        try (NatsBroker broker = NatsBroker.builder()
                        .options(options.users(UserOptions.of("shop", "first")).build())
                        .start();
                ConfigurableApplicationContext context = application(
                                broker.clientUri().toString(), "nats.username=shop", "nats.password=first")
                        // A refused attempt to reconnect lasts for the whole timeout.
                        .run("--nats.connect-timeout=2s", "--nats.startup=wait")) {
            NatsConnectionFactory connections = context.getBean(NatsConnectionFactory.class);

            context.getBean(NatsProperties.class).setPassword("second");
            broker.reload(options.users(UserOptions.of("shop", "second")).build());

            await().ignoreExceptions()
                    .until(() -> "second"
                                    .equals(String.valueOf(connections
                                            .getConnection()
                                            .getOptions()
                                            .getPasswordChars()))
                            && userOf(connections.getConnection()).equals("shop"));
        }
    }

    @Test
    void shouldTakeACredentialsFileThatWindowsHasSaved() throws Exception {
        User alice = KEYS.user(false);
        String text = alice.credentials().replace(".eyJ", "\n.eyJ").replace("\n", "\r\n");
        Path file = Files.writeString(folder.resolve("windows.creds"), text, StandardCharsets.UTF_16);

        assertThat(login(server(), "nats.credentials-file=file:" + file)).isEqualTo(alice.key());
    }

    @Test
    void shouldTakeAJwtWithItsSeed() throws Exception {
        User alice = KEYS.user(false);

        assertThat(login(server(), "nats.jwt=" + alice.jwt(), "nats.nkey-seed=" + alice.seed()))
                .isEqualTo(alice.key());
    }

    @Test
    void shouldTakeAnNkeyWithoutAJwt() throws Exception {
        assertThat(login(keyed.broker().clientUri().toString(), "nats.nkey-seed=" + ALONE.seed()))
                .isEqualTo(ALONE.key());
    }

    @Test
    void shouldTakeABearerTokenWithoutASeed() throws Exception {
        User alice = KEYS.user(true);

        assertThat(login(server(), "nats.jwt=" + alice.jwt())).isEqualTo(alice.key());
    }

    @Test
    void shouldSayThatOtherJwtsNeedASeed() throws Exception {
        String jwt = KEYS.user(false).jwt();

        assertThatThrownBy(() -> login(server(), "nats.jwt=" + jwt))
                .hasStackTraceContaining("nkey-seed is not: a JWT that is not a bearer token requires")
                .hasMessageNotContaining(jwt);
    }

    @Test
    void shouldConnectByWebSocket() throws Exception {
        User alice = KEYS.user(false);
        String url = String.valueOf(operated.broker().webSocketUri());

        assertThat(url).startsWith("ws://");
        assertThat(login(url, "nats.credentials=" + alice.credentials())).isEqualTo(alice.key());
    }

    /** Details of an application: tokens that somebody else renews. */
    record Renewed(String server, Supplier<@Nullable String> jwt, Supplier<@Nullable String> token)
            implements NatsConnectionDetails {
        @Override
        public List<String> getServers() {
            return List.of(server);
        }

        @Override
        public @Nullable String getJwt() {
            return jwt.get();
        }

        @Override
        public @Nullable String getToken() {
            return token.get();
        }
    }

    private static ConfigurableApplicationContext run(Renewed details) {
        return application(details.server())
                .initializers((GenericApplicationContext context) -> context.registerBean(Renewed.class, () -> details))
                .run();
    }

    private static void awaitReconnect(Connection connection, Runnable disconnect) {
        long before = connection.getStatistics().getReconnects();
        disconnect.run();
        await().until(() -> connection.getStatistics().getReconnects() > before);
    }

    @Test
    void shouldAskForTheBearerTokenAtEachLogin() throws Exception {
        User first = KEYS.user(true);
        User second = KEYS.user(true);
        AtomicReference<String> current = new AtomicReference<>(first.jwt());
        try (ConfigurableApplicationContext context = run(new Renewed(server(), current::get, () -> null))) {
            Connection connection = context.getBean(Connection.class);
            assertThat(userOf(connection)).isEqualTo(first.key());

            current.set(second.jwt());
            awaitReconnect(connection, LoginsTest::disconnect);

            assertThat(userOf(connection)).isEqualTo(second.key());
        }
    }

    private static void disconnect() {
        operated.faults().inAccount(KEYS.account()).disconnectAll();
    }

    @Test
    void shouldUseTheLastTokenWhenThereIsNoNewOne() throws Exception {
        User alice = KEYS.user(true);
        AtomicBoolean away = new AtomicBoolean();
        Supplier<@Nullable String> source = () -> {
            if (away.get()) {
                throw new IllegalStateException("nobody gives tokens at the moment");
            }
            return alice.jwt();
        };
        try (ConfigurableApplicationContext context = run(new Renewed(server(), source, () -> null))) {
            Connection connection = context.getBean(Connection.class);
            assertThat(userOf(connection)).isEqualTo(alice.key());

            away.set(true);
            awaitReconnect(connection, LoginsTest::disconnect);

            assertThat(userOf(connection)).isEqualTo(alice.key());
        }
    }

    @Test
    void shouldAskForTheTokenAtEachLogin() throws Exception {
        NatsBroker broker = tokened.broker();
        AtomicReference<String> current = new AtomicReference<>("first");
        try (ConfigurableApplicationContext context =
                run(new Renewed(broker.clientUri().toString(), () -> null, current::get))) {
            Connection connection = context.getBean(Connection.class);
            connection.flush(LIMIT);

            current.set("second");
            awaitReconnect(
                    connection,
                    () -> broker.reload(
                            broker.options().toBuilder().token("second").build()));

            connection.flush(LIMIT);
        }
    }
}
