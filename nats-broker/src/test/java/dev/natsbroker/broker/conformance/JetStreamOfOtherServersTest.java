package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server without JetStream passes every account's requests to the system account of its cluster, where the header says who asks. */
class JetStreamOfOtherServersTest {
    @AutoClose
    private final TestServer server = TestServer.start("""
            server_name: A
            cluster { name: C1, listen: "127.0.0.1:-1", pool_size: -1 }
            accounts { TENANT { users: [{user: tenant, password: p}] }, SYS {} }
            system_account: SYS
            """);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUB $SYS.REQ.USER.INFO $JS.API.ACCOUNT.PURGE.OWNER 0\r\n\r\n",
                "HPUB x 58 58\r\nNATS/1.0\r\nNats-Trace-Dest: $JS.API.ACCOUNT.PURGE.OWNER\r\n\r\n\r\n"
            })
    void shouldNameTheAccountOfWhatTheServerPublishesForAClient(String operation) {
        assumeFalse(TestServer.isReference());
        try (RoutePeer peer = RoutePeer.join(server, "B")
                        .send("RS+ SYS $JS.API.>\r\n")
                        .sync();
                RawClient tenant = server.connect("\"user\":\"tenant\",\"pass\":\"p\",\"headers\":true")) {
            tenant.send(operation);

            peer.socket().readUntil("NATS/1.0");

            assertThat(peer.socket().readUntil("")).contains("Nats-Request-Info: {\"acc\":\"TENANT\"");
        }
    }
}
