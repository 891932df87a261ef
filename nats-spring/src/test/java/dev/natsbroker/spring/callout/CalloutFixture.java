package dev.natsbroker.spring.callout;

import static dev.natsbroker.spring.Wait.LIMIT;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.spring.FixedConnectionFactory;
import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.annotation.EnableNats;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * A broker that asks a service about all clients but {@code auth}, and waits for it without end: its time stands still until a test
 * moves it.
 */
final class CalloutFixture implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    static final String SEED = seed();
    static final CalloutIssuer ISSUER = CalloutIssuer.ofSeed(SEED);

    private final ManualClock clock = new ManualClock(Instant.now());
    private final List<AutoCloseable> open = new ArrayList<>();
    private NatsBroker broker;

    private static String publicUserKey() {
        try {
            return String.valueOf(NKey.createUser(new SecureRandom()).getPublicKey());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static String seed() {
        try {
            return String.valueOf(NKey.createAccount(new SecureRandom()).getSeed());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        broker = NatsBroker.builder()
                .clock(clock)
                .options(ConfigLoader.ofProcess(MappingCheck.NONE)
                        .loadText("""
                                server_name: tested
                                # The user with an NKey makes the server send nonces.
                                accounts {
                                  AUTH {
                                    users: [ { user: auth, password: auth }, { nkey: %s } ]
                                    exports: [ { service: "$SYS.REQ.USER.AUTH" } ]
                                  }
                                  FORGERS {
                                    users: [ { user: forger, password: forger } ]
                                    imports: [ { service: { account: AUTH, subject: "$SYS.REQ.USER.AUTH" }, to: "callout" } ]
                                  }
                                  APP {}
                                }
                                authorization { auth_callout { issuer: %s, account: AUTH, auth_users: [ auth, forger ] } }
                                """.formatted(publicUserKey(), ISSUER.getPublicKey()), base)
                        .options())
                .start();
    }

    ManualClock clock() {
        return clock;
    }

    /** An application with a service; it is closed after the test. */
    AnnotationConfigApplicationContext run(Class<?>... beans) throws Exception {
        return run(NatsClock.system(), beans);
    }

    AnnotationConfigApplicationContext run(NatsClock ofApplication, Class<?>... beans) throws Exception {
        Connection connection = connect("auth", "auth");
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(
                "connectionFactory",
                NatsConnectionFactory.class,
                () -> new FixedConnectionFactory(connection, ofApplication));
        context.registerBean(CalloutIssuer.class, () -> ISSUER);
        context.register(Enabled.class);
        context.register(beans);
        open.add(0, context);
        context.refresh();
        return context;
    }

    Options.Builder options() {
        return Options.builder()
                .server(broker.clientUri().toString())
                .connectionTimeout(LIMIT)
                .reconnectWait(Duration.ofMillis(20))
                .errorListener(new ErrorListener() {});
    }

    /** Connects a client; it is closed after the test. */
    Connection connect(String user, String password) throws Exception {
        return connect(options().userInfo(user, password));
    }

    Connection connect(Options.Builder options) throws Exception {
        Connection connection = Nats.connect(options.build());
        open.add(connection);
        return connection;
    }

    /** Asks the service what the server has not asked. */
    byte[] forge(Headers headers, byte[] request) throws Exception {
        return connect("forger", "forger")
                .request("callout", headers, request, LIMIT)
                .getData();
    }

    /** The server's answer to a login, on the wire: the client library notices a refusal only when its time-out is over. */
    String answerTo(String user, String password) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", broker.port())) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            in.readLine();
            String connect = "CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"" + password + "\"}";
            socket.getOutputStream().write((connect + "\r\nPING\r\n").getBytes(StandardCharsets.US_ASCII));
            return in.readLine();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        for (AutoCloseable each : open) {
            if (!(each instanceof ConfigurableApplicationContext application) || application.isActive()) {
                each.close();
            }
        }
        open.clear();
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        broker.stop();
        if (!broker.awaitStopped(LIMIT)) {
            throw new AssertionError("The broker has not stopped within " + LIMIT);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableNats
    static class Enabled {}
}
