package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.codeOf;
import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.config;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.Tokens;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers that fetch an account with tiers from a web server. */
@Tag("full")
class OperatorClusterTest {

    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey TENANT = Tokens.key(NKey.Type.ACCOUNT);
    private static final String LIMITS = "'limits':{'subs':-1,'data':-1,'payload':-1,'conn':-1,"
            + "'tiered_limits':{'R2':{'disk_storage':10000,'streams':1,'consumer':1}}}";

    private HttpServer web;
    private ReplicatedCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.createContext("/", exchange -> {
            boolean isTenant = exchange.getRequestURI().getPath().endsWith(TENANT.publicKey());
            byte[] token = Tokens.account(OPERATOR, isTenant ? TENANT : SYSTEM, "", isTenant ? LIMITS : "")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, token.length);
            exchange.getResponseBody().write(token);
            exchange.close();
        });
        web.start();
        cluster = new ReplicatedCluster(folder);
        for (String name : List.of("S1", "S2")) {
            cluster.startWith(
                    name,
                    String.join(
                            "\n",
                            "server_name: " + name,
                            "listen: \"127.0.0.1:-1\"",
                            "authorization { timeout: 20 }",
                            "jetstream { store_dir: '" + cluster.storeOf(name) + "' }",
                            "operator: " + Tokens.operator(OPERATOR, ""),
                            "system_account: " + SYSTEM.publicKey(),
                            "resolver: URL(http://127.0.0.1:" + web.getAddress().getPort() + "/jwt)",
                            cluster.clusterBlock()));
        }
        cluster.awaitHealthy();
    }

    @AfterEach
    void stop() {
        cluster.close();
        web.stop(0);
    }

    @Test
    void shouldApplyTheTiersOfAnAccountOnAServerThatNoneOfItsClientsUses() {
        NKey user = Tokens.key(NKey.Type.USER);
        char[] token = Tokens.user(TENANT, user, "", "").toCharArray();
        ClusterClient tenant = cluster.connect(
                "S2",
                Options.builder()
                        .authHandler(Nats.staticCredentials(token, user.seed().toCharArray())));

        tenant.create("s", 2, "'max_bytes':10000");
        tenant.makeLeader("s", "S1");
        tenant.consumer("s", "first");

        assertThat(codeOf(tenant.api("STREAM.CREATE.t", config("t", 1, "")))).isEqualTo(10120);
        assertThat(codeOf(tenant.api("STREAM.CREATE.t", config("t", 2, "")))).isEqualTo(10027);
        cluster.await(
                "the consumer in its tier",
                () -> tenant.ok("INFO", "").at("/tiers/R2/consumers").asInt() == 1);
        assertThat(codeOf(tenant.api(
                        "CONSUMER.CREATE.s.second", "{'stream_name':'s','config':{'durable_name':'second'}}")))
                .isEqualTo(10026);
        assertThat(codeOf(tenant.api("CONSUMER.CREATE.s", "{'stream_name':'s','config':{}}")))
                .as("an ephemeral consumer, whose tier is R1")
                .isEqualTo(10120);
    }

    @Test
    void shouldStopAndResumeTheStreamsOfAnAccountByPushes() {
        // given
        ClusterClient system = logIn(SYSTEM);
        ClusterClient tenant = logIn(TENANT);
        tenant.create("s", 2, "");
        tenant.makeLeader("s", "S1");
        tenant.publish("s", 1, 3);

        // when
        push(system, "");
        assertThat(codeOf(tenant.api("STREAM.INFO.s", ""))).isEqualTo(10039);
        push(system, LIMITS);

        // then
        tenant.publish("s", 4, 5);
        assertThat(tenant.contents("s")).isEqualTo(ClusterClient.texts(1, 5));
    }

    private ClusterClient logIn(NKey account) {
        NKey user = Tokens.key(NKey.Type.USER);
        char[] token = Tokens.user(account, user, "", "").toCharArray();
        return cluster.connect(
                "S2",
                Options.builder()
                        .authHandler(Nats.staticCredentials(token, user.seed().toCharArray())));
    }

    /** Returns when both servers have applied it. */
    private void push(ClusterClient system, String limits) {
        String token = Tokens.account(OPERATOR, TENANT, "", limits);
        cluster.await("the push", () -> {
            system.once("$SYS.REQ.ACCOUNT." + TENANT.publicKey() + ".CLAIMS.UPDATE", new Headers(), token);
            return Stream.of("S1", "S2")
                    .map(name -> cluster.server(name).view())
                    .allMatch(view -> view.accountToken(TENANT.publicKey()).equals(token));
        });
    }
}
