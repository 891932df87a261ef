package dev.natsbroker.app.upgrade;

import static dev.natsbroker.app.upgrade.ClusterServer.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster in operator mode is upgraded and rolled back, while one of its servers has missed the deletion of an account. */
@Tag("full")
@Tag("upgrade")
class OperatorUpgradeTest {
    private static final int SERVERS = 3;
    private static final int STALE = 2;
    private static final String UNLIMITED = "'subs':-1,'data':-1,'payload':-1";

    private final Random random = new Random(1);
    private final NKey operator = NKey.generate(NKey.Type.OPERATOR, random);
    private final NKey user = NKey.generate(NKey.Type.USER, random);
    private final NKey system = newAccount();
    private final NKey tenant = newAccount();
    private final NKey deleted = newAccount();
    private final List<ClusterServer> servers = new ArrayList<>();
    private int published;

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        servers.forEach(ClusterServer::close);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES) // the first run builds the release
    void shouldKeepAccountsAndTheirDeletionsInBothVersions() throws Exception {
        // given
        List<String> release = List.of(Release.LAST.launcher().toString());
        for (int i = 0; i < SERVERS; i++) {
            servers.add(start(i, release, servers));
        }
        awaitHealthy();
        ask(system, "$SYS.REQ.CLAIMS.UPDATE", jwtOf(tenant, ",'disk_storage':-1,'streams':-1,'consumer':-1"));
        ask(system, "$SYS.REQ.CLAIMS.UPDATE", jwtOf(deleted, ""));
        awaitOnAll(tenant);
        awaitOnAll(deleted);
        ask(tenant, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s\"],\"num_replicas\":3}");

        // when the upgraded servers delete an account
        replace(0, ClusterServer.current());
        replace(1, ClusterServer.current());
        servers.get(STALE).stop();
        ask(
                system,
                "$SYS.REQ.CLAIMS.DELETE",
                sign(operator, operator, "generic", "'accounts':['" + deleted.publicKey() + "']"));
        replace(STALE, release);

        // then neither version takes it back
        assertThat(admitting(deleted)).containsExactly(STALE);
        replace(0, release);
        assertThat(admitting(deleted)).containsExactly(STALE);

        // and it ends everywhere with the upgrade
        replace(1, release);
        for (int i = 0; i < SERVERS; i++) {
            replace(i, ClusterServer.current());
        }
        assertThat(admitting(deleted)).isEmpty();
        assertThat(admitting(tenant)).hasSize(SERVERS);
        assertThat(ask(tenant, "$JS.API.STREAM.INFO.S", "")).contains("\"messages\":" + published + ',');
    }

    private NKey newAccount() {
        return NKey.generate(NKey.Type.ACCOUNT, random);
    }

    private String jwtOf(NKey account, String limits) {
        return sign(operator, account, "account", "'limits':{'conn':-1,'leaf':-1," + UNLIMITED + limits + '}');
    }

    private static String sign(NKey issuer, NKey subject, String type, String nats) {
        String claims = "{'iat':1700000000,'iss':'%s','sub':'%s','nats':{%s,'type':'%s','version':2}}"
                .formatted(issuer.publicKey(), subject.publicKey(), nats, type);
        String signed = encode("{'typ':'JWT','alg':'ed25519-nkey'}") + '.' + encode(claims);
        return signed + '.' + base64(issuer.sign(signed.getBytes(UTF_8)));
    }

    private static String encode(String json) {
        return base64(json.replace('\'', '"').getBytes(UTF_8));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private Path fileOf(int server, NKey account) {
        return folder.resolve("jwt" + server).resolve(account.publicKey() + ".jwt");
    }

    private ClusterServer start(int index, List<String> version, List<ClusterServer> others) throws Exception {
        String conf = """
                operator: %s
                resolver { type: full, dir: '%s', allow_delete: true, interval: '200ms' }
                resolver_preload { %s: %s }
                authorization { timeout: 30 }
                """.formatted(
                        sign(operator, operator, "operator", "'system_account':'" + system.publicKey() + "'"),
                        folder.resolve("jwt" + index),
                        system.publicKey(),
                        jwtOf(system, ""));
        return new ClusterServer(version, folder, "S" + index, others, conf);
    }

    private void replace(int index, List<String> version) throws Exception {
        ClusterServer old = servers.get(index);
        old.stop();
        servers.set(
                index,
                start(
                        index,
                        version,
                        servers.stream().filter(each -> each != old).toList()));
        awaitHealthy();
        awaitSynchronized();
        ask(tenant, "s", String.valueOf(published++));
        for (ClusterServer server : servers) {
            assertThat(server.log()).doesNotContain("could not be synchronized", "cannot be used");
        }
    }

    /** An account that only one server has shows that the others have merged what that server offers. */
    private void awaitSynchronized() throws Exception {
        for (int i = 0; i < SERVERS; i++) {
            NKey marker = newAccount();
            Files.move(Files.writeString(folder.resolve("marker"), jwtOf(marker, "")), fileOf(i, marker));
            awaitOnAll(marker);
        }
    }

    private void awaitOnAll(NKey account) throws Exception {
        for (int i = 0; i < SERVERS; i++) {
            Path file = fileOf(i, account);
            eventually(() -> Files.size(file));
        }
    }

    private void awaitHealthy() throws Exception {
        for (ClusterServer server : servers) {
            server.awaitHealthy();
        }
    }

    private Connection connect(NKey account) throws Exception {
        char[] jwt = sign(account, user, "user", UNLIMITED).toCharArray();
        return Nats.connect(Options.builder()
                .server("127.0.0.1:" + servers.getFirst().clientPort())
                .authHandler(Nats.staticCredentials(jwt, user.seed().toCharArray()))
                .connectionTimeout(ClusterServer.TIMEOUT)
                .errorListener(new ErrorListener() {})
                .noReconnect()
                .build());
    }

    /** The indexes of the servers at which a user of the account can log in. */
    private List<Integer> admitting(NKey account) throws Exception {
        List<Integer> open = new ArrayList<>();
        for (int i = 0; i < SERVERS; i++) {
            try (Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), servers.get(i).clientPort())) {
                String jwt = sign(account, user, "user", UNLIMITED + ",'bearer_token':true");
                socket.getOutputStream()
                        .write(("CONNECT {\"verbose\":true,\"jwt\":\"" + jwt + "\"}\r\n").getBytes(UTF_8));
                BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                String answer = lines.lines()
                        .filter(line -> !line.startsWith("INFO "))
                        .findFirst()
                        .orElseThrow();
                assertThat(answer).isIn("+OK", "-ERR 'Authorization Violation'");
                if (answer.equals("+OK")) {
                    open.add(i);
                }
            }
        }
        return open;
    }

    /** Repeats a request until it succeeds. Its body is its message id, so that a publish is stored once. */
    private String ask(NKey account, String subject, String body) throws Exception {
        Connection connection = connect(account);
        try {
            Headers id = subject.startsWith("$") ? null : new Headers().add("Nats-Msg-Id", body);
            return eventually(() -> {
                Message answer = connection.request(subject, id, body.getBytes(UTF_8), Duration.ofSeconds(5));
                String text = answer == null ? "error: no answer" : new String(answer.getData(), UTF_8);
                if (text.contains("error")) {
                    throw new IOException(subject + ": " + text);
                }
                return text;
            });
        } finally {
            connection.close();
        }
    }
}
