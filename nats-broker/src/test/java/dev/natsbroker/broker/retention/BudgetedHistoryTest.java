package dev.natsbroker.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.MonitoredBroker;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.HeapBudget;
import io.nats.client.Connection;
import io.nats.client.Options;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What outlasts its connection counts in the heap budget, until it ends. */
@Tag("full")
class BudgetedHistoryTest {
    private static final int DEAD_LETTERS = 1_000;
    private static final long RECEIPTS_BYTES_MIN = DEAD_LETTERS * 40L;
    private static final Duration SWEEP = Duration.ofSeconds(5);

    private static final String ACCOUNTS =
            "accounts { SYS {}, APP { jetstream: enabled, users: [{user: app, password: app}] } }, system_account: SYS";

    @TempDir
    private Path folder;

    @Test
    void shouldCountReceiptsOnEachReplicaUntilTheirConsumerIsDeleted() {
        try (Fleet fleet = new Fleet(folder, own -> ACCOUNTS)) {
            Api.use(Api.connect(fleet.server(0).clientUri(), Options.builder().userInfo("app", "app")), client -> {
                Api.call(client, "STREAM.CREATE.dead", "{'name':'dead','max_msgs':1}");
                Api.call(client, "STREAM.CREATE.jobs", "{'name':'jobs','num_replicas':3}");
                Api.call(
                        client,
                        "CONSUMER.CREATE.jobs.c",
                        "{'stream_name':'jobs','config':{'durable_name':'c','ack_policy':'explicit',"
                                + "'ack_wait':86400000000000,'metadata':{'broker.dead_letter':'dead'}}}");
                List<HeapBudget> budgets = IntStream.range(0, Fleet.HUB_SERVERS)
                        .mapToObj(
                                number -> fleet.server(number).view().accounts().heap())
                        .toList();
                List<Long> before = budgets.stream().map(HeapBudget::total).toList();

                failOnJobs(client);
                await(
                        fleet,
                        "the receipts in each budget",
                        () -> IntStream.range(0, budgets.size())
                                .allMatch(i -> budgets.get(i).total() - before.get(i) >= RECEIPTS_BYTES_MIN));
                Api.call(client, "CONSUMER.DELETE.jobs.c", "");

                await(
                        fleet,
                        "the receipts in no budget",
                        () -> IntStream.range(0, budgets.size())
                                .allMatch(i -> budgets.get(i).total() - before.get(i) < RECEIPTS_BYTES_MIN / 2));
            });
        }
    }

    private static void failOnJobs(Connection client) {
        Api.request(client, "jobs", "the stream is known here");
        for (int i = 0; i < DEAD_LETTERS; i++) {
            client.publish("jobs", new byte[0]);
        }
        String inbox = client.createInbox();
        client.createDispatcher(job -> job.term()).subscribe(inbox);
        Api.request(client, Api.next(client, "jobs", "c").getReplyTo(), "+TERM");
        client.publish(
                "$JS.API.CONSUMER.MSG.NEXT.jobs.c",
                inbox,
                Integer.toString(DEAD_LETTERS).getBytes(StandardCharsets.US_ASCII));
    }

    private static void await(Fleet fleet, String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            fleet.pass(Duration.ofMillis(250));
            return condition.getAsBoolean();
        });
    }

    @Test
    void shouldGiveBackWhatTheMqttSessionsOfARemovedAccountHeld() {
        String base = "mqtt { listen: '127.0.0.1:-1' }\naccounts { KEPT { users: [{user: kept, password: kept}] }\n";
        try (MonitoredBroker server =
                MonitoredBroker.startWithJetStream(folder, options -> with(options.build(), base + "}").toBuilder())) {
            BrokerOptions plain = server.view().options();
            long before = budgeted(server);
            server.broker()
                    .reload(with(plain, base + "GONE { jetstream: enabled, users: [{user: a, password: a}] } }"));
            try (MqttTestClient device = MqttTestClient.connected(
                    server.broker().mqttPort(),
                    MqttTestClient.V5,
                    TestConnect.kept("device", 1_000_000).login("a", "a"))) {
                device.subscribe("news", 1);
                device.disconnect();
            }
            assertThat(budgeted(server)).isGreaterThan(before);

            server.broker().reload(plain);

            Await.until(() -> "a budget of " + before + " instead of " + budgeted(server), () -> {
                server.clock().advance(SWEEP);
                return budgeted(server) == before;
            });
        }
    }

    /** Without the nodes that the indexes of the remaining accounts still use. */
    private static long budgeted(MonitoredBroker server) {
        Accounts accounts = server.view().accounts();
        return accounts.heap().total()
                - accounts.all().stream()
                        .mapToLong(account -> account.interest().inheritedBytes())
                        .sum();
    }

    private static BrokerOptions with(BrokerOptions options, String conf) {
        return ConfigLoader.ofProcess(MappingCheck.NONE).loadText(conf, options).options();
    }
}
