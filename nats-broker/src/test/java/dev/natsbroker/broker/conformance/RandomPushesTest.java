package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * One server gets random pushes and deletions. Another one finds the same JWTs in its directory, and reloads everything. After each step, their
 * clients must have the same connections, permissions, limits and imports.
 */
@Tag("full")
class RandomPushesTest {
    private static final int STEPS = 120;
    private static final int CLIENTS = 10;
    private static final JsonMapper JSON = new JsonMapper();

    @TempDir
    private Path folder;

    private long now = EmbeddedServer.START.getEpochSecond();

    static LongStream seeds() {
        Long seed = Long.getLong("test.seed");
        return seed == null ? LongStream.of(1, 2) : LongStream.of(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldHaveTheEffectOfAFullReload(long seed) throws IOException {
        System.out.println("RandomPushesTest -Dtest.seed=" + seed);
        Random random = new Random(seed);
        RandomAccounts accounts = new RandomAccounts(random);
        String operator = accounts.operator();
        try (Side pushed = new Side(accounts, operator, folder.resolve("pushed"));
                Side reloaded = new Side(accounts, operator, folder.resolve("reloaded"))) {
            int deliveries = 0;
            for (int step = 0; step < STEPS; step++) {
                // given
                for (int tries = 0; tries < 3 && pushed.clients.size() < CLIENTS; tries++) {
                    int account = random.nextInt(RandomAccounts.COUNT);
                    String user = accounts.user(account, now);
                    if (pushed.knows(accounts.key(account), now)) {
                        assertThat(pushed.logIn(user)).as("step %d", step).isEqualTo(reloaded.logIn(user));
                    }
                }

                // when
                change(random, accounts, pushed, reloaded);

                // then
                List<String> seen = pushed.probe();
                assertThat(seen).as("step %d", step).isEqualTo(reloaded.probe());
                assertThat(pushed.accounts()).as("step %d", step).isEqualTo(reloaded.accounts());
                deliveries += seen.stream().anyMatch(line -> line.contains("MSG")) ? 1 : 0;
            }
            assertThat(deliveries).isGreaterThan(STEPS / 2);
        }
    }

    private void change(Random random, RandomAccounts accounts, Side pushed, Side reloaded) throws IOException {
        int account = random.nextInt(RandomAccounts.COUNT);
        Path file = reloaded.jwts.resolve(accounts.key(account) + ".jwt");
        switch (random.nextInt(30)) {
            case 0 -> {
                assertThat(pushed.request("DELETE", accounts.deletion(account))).isTrue();
                Files.deleteIfExists(file);
            }
            case 1 -> {
                String unpinned = random.nextInt(3) == 0 ? accounts.key(account) : "";
                Stream.of(pushed, reloaded).forEach(side -> side.reloadWithout(unpinned));
            }
            case 2 -> {
                String operator = accounts.operator();
                Stream.of(pushed, reloaded).forEach(side -> side.restartWith(operator));
                now = EmbeddedServer.START.getEpochSecond();
            }
            case 3, 4, 5 -> {
                now++;
                Stream.of(pushed, reloaded).forEach(Side::advance);
                // The timer's renewal has no response to wait for, but any push completes it.
                assertThat(pushed.request("UPDATE", accounts.trusted(OperatedServer.SYSTEM)))
                        .isTrue();
            }
            default -> {
                String token = accounts.change(account, now);
                if (pushed.request("UPDATE", token)) {
                    Files.writeString(file, token);
                } else {
                    accounts.undo();
                }
            }
        }
        reloaded.broker.reload(reloaded.broker.options());
    }

    /** One of the two servers, with its clients. */
    private static final class Side implements AutoCloseable {
        private record Client(RawClient socket, long id) {}

        private final RandomAccounts tenants;
        private final Path home;
        private final Path jwts;
        private final Map<Integer, Client> clients = new TreeMap<>();
        private String operator;
        private EmbeddedServer server;
        private NatsBroker broker;
        private OperatedServer operated;
        private int logins;

        /** Then the timer of a client and the renewal of its account may both close it, with different reasons. */
        private boolean hasTimePassed;

        Side(RandomAccounts tenants, String operator, Path home) throws IOException {
            this.tenants = tenants;
            this.home = home;
            this.jwts = Files.createDirectories(home.resolve("jwt"));
            start(operator);
        }

        private void start(String newOperator) {
            operator = newOperator;
            server = EmbeddedServer.start(options(""), Collections.synchronizedList(new ArrayList<>()));
            broker = server.broker();
            operated = new OperatedServer(server);
        }

        private BrokerOptions options(String more) {
            String system = OperatedServer.SYSTEM.publicKey();
            return EmbeddedServer.options(
                    String.join(
                            "\n",
                            "operator: " + operator,
                            "system_account: " + system,
                            "ping_max: 100",
                            "jetstream { store_dir: '" + home + "', domain: d, max_file_store: 1GB }",
                            OperatedServer.full(jwts),
                            "resolver_preload { " + system + ": " + tenants.trusted(OperatedServer.SYSTEM) + " }",
                            more),
                    3);
        }

        /** A reload cannot change the operator. */
        void restartWith(String newOperator) {
            close();
            start(newOperator);
        }

        /** Pins all accounts but one, if it is not empty. */
        void reloadWithout(String account) {
            List<String> pinned = IntStream.range(0, RandomAccounts.COUNT)
                    .mapToObj(tenants::key)
                    .filter(key -> !key.equals(account))
                    .toList();
            broker.reload(options("resolver_pinned_accounts: " + pinned));
        }

        void advance() {
            hasTimePassed = true;
            server.advance(Duration.ofSeconds(1));
            LoopTurns.await(broker);
        }

        boolean request(String name, String token) {
            return operated.system()
                    .ask("$SYS.REQ.CLAIMS." + name, token)
                    .json()
                    .has("data");
        }

        /** A login in any other account would wait for its lookup, until a timeout. */
        boolean knows(String account, long now) {
            String token = broker.view().accountToken(account);
            if (token.isEmpty()) {
                return false;
            }
            byte[] claims = Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]);
            return JSON.readTree(claims).path("exp").asLong(Long.MAX_VALUE) > now;
        }

        /** What the server answers. */
        List<String> logIn(String user) {
            RawClient socket = RawClient.dial(server.port());
            Client client =
                    new Client(socket, socket.readInfo().path("client_id").asLong());
            clients.put(++logins, client);
            List<String> seen = new ArrayList<>();
            exchange(logins, "CONNECT {\"verbose\":false,\"jwt\":\"" + user + "\"}\r\nSUB *.* 1\r\n", seen::add);
            return seen;
        }

        /** Each client subscribes and publishes; returns the errors and messages that each gets, and why it was closed. */
        List<String> probe() {
            List<String> seen = new ArrayList<>();
            for (int number : List.copyOf(clients.keySet())) {
                StringBuilder operations = new StringBuilder();
                for (String subject : RandomAccounts.SUBJECTS) {
                    String payload = number % 4 == 0 ? "xx" : "x";
                    operations.append("SUB %1$s 2\r\nUNSUB 2\r\nPUB %1$s %2$d\r\n%3$s\r\n"
                            .formatted(subject, payload.length(), payload));
                }
                exchange(number, operations.toString(), seen::add);
                LoopTurns.await(broker);
            }
            List.copyOf(clients.keySet()).forEach(number -> exchange(number, "", seen::add));
            hasTimePassed = false;
            return seen.stream().sorted().toList();
        }

        /** Of a closed client only the reason counts: a reset may discard its last lines. */
        private void exchange(int number, String operations, Consumer<String> seen) {
            Client client = Objects.requireNonNull(clients.get(number));
            List<String> lines = new ArrayList<>();
            try {
                client.socket.send(operations + "PING\r\n");
                for (String line = client.socket.readLine(); !line.equals("PONG"); line = client.socket.readLine()) {
                    if (line.startsWith("MSG") || line.startsWith("-ERR")) {
                        lines.add(number + " " + line);
                    }
                }
                lines.forEach(seen);
            } catch (AssertionError | UncheckedIOException closed) {
                String reason = server.closeReason(client.id);
                seen.accept(number + " " + (hasTimePassed ? "closed" : reason));
                client.socket.close();
                clients.remove(number);
                LoopTurns.await(broker);
            }
        }

        /** The state of each account, with the subscriptions of the server's own services and of imports. */
        Map<String, List<Object>> accounts() {
            Await.until(
                    "the end of the closed clients",
                    () -> broker.view().clients().openCount() == clients.size() + 1);
            LoopTurns.await(broker);
            Map<String, List<Object>> all = new TreeMap<>();
            for (Account account : broker.view().accounts().all()) {
                if (!account.isSystem()) {
                    all.put(account.name(), stateOf(account));
                }
            }
            return all;
        }

        private List<Object> stateOf(Account account) {
            var jetStream =
                    Objects.requireNonNull(broker.view().jetStream()).engine().account(account.name());
            return List.of(
                    account.connections(),
                    account.limits(),
                    account.interest().size(),
                    jetStream == null ? "no JetStream" : jetStream.resources().limits(),
                    String.valueOf(broker.options().accounts().get(account.name())));
        }

        @Override
        public void close() {
            clients.values().forEach(client -> client.socket.close());
            clients.clear();
            operated.close();
        }
    }
}
