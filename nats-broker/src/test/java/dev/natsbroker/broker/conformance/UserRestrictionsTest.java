package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.config.ConnectionType.LEAFNODE;
import static dev.natsbroker.broker.config.ConnectionType.LEAFNODE_WS;
import static dev.natsbroker.broker.config.ConnectionType.MQTT;
import static dev.natsbroker.broker.config.ConnectionType.MQTT_WS;
import static dev.natsbroker.broker.config.ConnectionType.STANDARD;
import static dev.natsbroker.broker.config.ConnectionType.WEBSOCKET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.conformance.RestrictedPeer.Login;
import dev.natsbroker.broker.conformance.RestrictedSetup.Limits;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Draws each restriction of a user against each way to sign in, and each port. */
@Tag("full")
class UserRestrictionsTest {
    private static final long NOW = Instant.parse("2026-01-01T00:00:00Z").getEpochSecond();
    private static final List<ConnectionType> PORTS =
            List.of(STANDARD, WEBSOCKET, LEAFNODE, LEAFNODE_WS, MQTT, MQTT_WS);

    enum Restriction {
        SOME_PORTS(ports(STANDARD, LEAFNODE_WS, MQTT)),
        OTHER_PORTS(ports(WEBSOCKET, LEAFNODE, MQTT_WS)),
        OTHER_NETWORK(new Limits(null, "", "'src':['192.0.2.0/24']")),
        OWN_NETWORK(new Limits(null, "", "'src':['192.0.2.0/24','127.0.0.0/8']")),
        OTHER_HOURS(hours("08:00:00", "18:00:00")),
        ENDING_HOURS(hours("23:00:00", "00:00:10")),
        NOT_VALID_YET(new Limits(null, "'nbf':" + (NOW + 10), "")),
        EXPIRED(new Limits(null, "'exp':" + (NOW - 10), "")),
        EXPIRING(new Limits(null, "'exp':" + (NOW + 10), "")),
        PROXY(new Limits("proxy_required: true", "", "'proxy_required':true")),
        PUBLISH(new Limits("permissions { publish { deny: second } }", "", "'pub':{'deny':['second']}")),
        SUBSCRIBE(new Limits("permissions { subscribe { deny: second } }", "", "'sub':{'deny':['second']}")),
        PAYLOAD(new Limits(null, "", "'payload':100")),
        SUBSCRIPTIONS(new Limits(null, "", "'subs':1"));

        private final Limits limits;

        Restriction(Limits limits) {
            this.limits = limits;
        }

        private static Limits ports(ConnectionType... types) {
            List<String> quoted = Stream.of(types).map(type -> "'" + type + "'").toList();
            return new Limits("allowed_connection_types: " + quoted, "", "'allowed_connection_types':" + quoted);
        }

        private static Limits hours(String start, String end) {
            return new Limits(
                    null, "", "'times_location':'UTC','times':[{'start':'" + start + "','end':'" + end + "'}]");
        }

        boolean admitsAt(ConnectionType port) {
            return switch (this) {
                case SOME_PORTS, OTHER_PORTS -> limits.nats().contains("'" + port + "'");
                case OTHER_NETWORK, OTHER_HOURS, NOT_VALID_YET, EXPIRED, PROXY -> false;
                default -> true;
            };
        }
    }

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    private Path store;

    static Stream<Arguments> table() {
        return Stream.of(RestrictedSetup.values())
                .flatMap(setup -> Stream.of(Restriction.values())
                        .filter(restriction -> !setup.isConfigured() || restriction.limits.conf() != null)
                        .map(restriction -> Arguments.of(setup, restriction)));
    }

    @BeforeEach
    void requireOwnServer() {
        assumeFalse(TestServer.isReference(), "needs a clock that the test moves");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldHoldAtEveryPort(RestrictedSetup setup, Restriction restriction) throws IOException {
        TestServer server = keep(TestServer.start(setup.conf(restriction.limits, store)));
        RestrictedPeer observer = keep(RestrictedPeer.open(server, STANDARD, setup.observer()));
        if (setup.hasCallout()) {
            keep(new CalloutService(server, setup.observer(), request -> setup.grant(restriction.limits)));
        }
        Login login = setup.login(restriction.limits);
        Map<ConnectionType, RestrictedPeer> admitted = new EnumMap<>(ConnectionType.class);

        for (ConnectionType port : portsFor(login)) {
            RestrictedPeer peer = keep(RestrictedPeer.open(server, port, login));
            assertThat(peer.flush())
                    .as("admitted at %s: %s", port, peer.received)
                    .isEqualTo(restriction.admitsAt(port));
            if (restriction.admitsAt(port)) {
                admitted.put(port, peer);
            }
        }

        switch (restriction) {
            case PUBLISH, PAYLOAD -> assertPublishOnlyFirst(admitted, observer);
            case SUBSCRIBE, SUBSCRIPTIONS -> assertReceiveOnlyFirst(admitted, observer);
            case ENDING_HOURS, EXPIRING -> assertEndInTenSeconds(admitted, server);
            default -> {}
        }
    }

    /** The observer needs the client port without a certificate. */
    private static List<ConnectionType> portsFor(Login login) {
        return PORTS.stream()
                .filter(port -> login.signer() == null || !port.isMqtt())
                .filter(port -> !login.hasCertificate() || port != STANDARD)
                .toList();
    }

    private static void assertPublishOnlyFirst(Map<ConnectionType, RestrictedPeer> peers, RestrictedPeer observer)
            throws IOException {
        observer.subscribe("*");
        observer.flush();
        for (Map.Entry<ConnectionType, RestrictedPeer> each : peers.entrySet()) {
            each.getValue().publish("first", "allowed at " + each.getKey() + '.');
            each.getValue().flush();
            each.getValue().publish("second", "denied at " + each.getKey() + ".".repeat(100));
            each.getValue().flush();
            observer.flush();

            assertThat(observer.received)
                    .contains("allowed at " + each.getKey() + '.')
                    .doesNotContain("denied at");
        }
    }

    private static void assertReceiveOnlyFirst(Map<ConnectionType, RestrictedPeer> peers, RestrictedPeer observer)
            throws IOException {
        for (String subject : List.of("first", "second")) {
            for (RestrictedPeer peer : peers.values()) {
                peer.subscribe(subject);
                peer.flush();
            }
            observer.publish(subject, "sent to " + subject);
            observer.flush();
            for (RestrictedPeer peer : peers.values()) {
                peer.flush();
            }
        }

        peers.forEach((port, peer) -> assertThat(peer.received)
                .as("at %s", port)
                .contains("sent to first")
                .doesNotContain("sent to second"));
    }

    private static void assertEndInTenSeconds(Map<ConnectionType, RestrictedPeer> peers, TestServer server) {
        server.advance(Duration.ofSeconds(11));

        peers.forEach((port, peer) -> Await.until("the end at " + port, () -> !isOpen(peer)));
    }

    private static boolean isOpen(RestrictedPeer peer) {
        try {
            return peer.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }
}
