package dev.natsbroker.broker.jetstream.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.cluster.PartitionedOrders.Stored;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A client that knows nothing of partitions publishes to the subjects of a stream that has some, on a single server. */
@Tag("full")
class PartitionRoutingTest {
    private static final String CONF = """
        listen: "127.0.0.1:-1"
        jetstream { store_dir: '%s' }
        accounts {
          APP { jetstream: enabled, exports: [{service: "orders.>"}, {stream: "orders.>"}], imports: [{stream: {account: SHOP, subject: "sold.>"}, to: "orders.>"}]
                users: [{user: app, password: app}, {user: limited, password: limited, permissions: {publish: "orders.ann.>"}}] }
          AUDIT { jetstream: enabled, users: [{user: audit, password: audit}], imports: [{stream: {account: APP, subject: "orders.>"}}] }
              SHOP { users: [{user: shop, password: shop}], exports: [{stream: "sold.>"}], imports: [{service: {account: APP, subject: "orders.>"}}] }
        }""";

    private ReplicatedCluster servers;
    private ClusterClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        servers = new ReplicatedCluster(folder);
        startServer();
    }

    private void startServer() {
        servers.startWith("S", CONF.formatted(servers.storeOf("S")));
        client = servers.connect("S");
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    private PartitionedOrders byCustomer(int count) {
        return new PartitionedOrders(client, 1, "customer", count);
    }

    private JsonNode publish(String subject, String text, String... header) {
        return client.once(subject, header.length == 0 ? new Headers() : new Headers().put(header[0], header[1]), text);
    }

    private static String streamIn(JsonNode ack) {
        assertThat(ack.path("seq").asLong(0)).as("%s", ack).isPositive();
        return ack.path("stream").asString();
    }

    private static List<String> next(int count, Subscription subscription) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(new String(subscription.nextMessage(Await.LIMIT).getData(), UTF_8));
        }
        return texts;
    }

    @Test
    void shouldStoreByTheKeyInTheSubjectAlsoAfterARestart() throws Exception {
        PartitionedOrders orders = byCustomer(4);
        client.connection().publish("orders.ann.paid", "core".getBytes(UTF_8));
        assertThat(orders.await(1))
                .containsExactly(new Stored(orders.partitionOf("ann"), 1, "orders.ann.paid", "core"));

        servers.stop("S");
        startServer();

        for (String customer : List.of("ann", "bob", "cy", "dee", "eve")) {
            assertThat(streamIn(publish("orders." + customer + ".paid", "", "Nats-Msg-Key", "other")))
                    .isEqualTo(orders.partitionOf(customer));
        }
    }

    @Test
    void shouldStoreByTheDecodedMessageKeyOrElseByTheSubject() {
        PartitionedOrders orders = new PartitionedOrders(client, 1, "", 7);

        Map.of("ann", "ann", "J%C3%BCrg", "Jürg", "%61nn", "ann", "%", "", "50%", "50%", "%C3x", "%C3x", "%80", "%80")
                .forEach((sent, key) -> assertThat(streamIn(publish("orders.x.paid", "", "Nats-Msg-Key", sent)))
                        .as(sent)
                        .isEqualTo(orders.partitionOf(key)));
        assertThat(streamIn(publish("orders.x.paid", ""))).isEqualTo(orders.partitionOf("orders.x.paid"));
    }

    @Test
    void shouldStoreAndDeliverEachMessageOnceWithAnyPrefixOrNone() throws Exception {
        PartitionedOrders orders = byCustomer(2);
        String former = orders.prefixOf("ann");
        orders.growTo(8);
        Subscription plain = client.connection().subscribe("orders.>");
        Subscription worker = client.connection().subscribe("orders.>", "workers");

        publish("orders.ann.paid", "plain");
        client.once(
                "orders.ann.paid",
                new Headers()
                        .put("Nats-Batch-Id", "b")
                        .put("Nats-Batch-Sequence", "1")
                        .put("Nats-Batch-Commit", "1"),
                "batch");
        publish(former + "orders.ann.paid", "former");
        publish(orders.prefixOf("ann") + "orders.ann.paid", "prefixed");
        publish("orders.ann.paid", "copied", "Nats-Stream", "ORDERS-1");

        assertThat(List.of("plain", "batch", "former", "prefixed", "copied"))
                .isEqualTo(next(5, plain))
                .isEqualTo(next(5, worker))
                .isEqualTo(orders.await(5).stream().map(Stored::text).toList());
    }

    @Test
    void shouldKeepTheWayToAPartitionFromClients() throws Exception {
        PartitionedOrders orders = byCustomer(1);
        Connection connection = client.connection();
        Subscription all = connection.subscribe(">");

        connection.publish("$JS.ROUTED.ORDERS-0.MSG.S.orders.ann.paid", "forged".getBytes(UTF_8));
        connection.publish("orders.ann.paid", "order".getBytes(UTF_8));
        connection.publish("marker", "marker".getBytes(UTF_8));

        assertThat(next(2, all)).containsExactly("order", "marker");
        assertThat(orders.await(1)).extracting(Stored::text).containsExactly("order");
    }

    @Test
    void shouldNotStoreWhatItsOwnConsumerDelivers() throws Exception {
        PartitionedOrders orders = byCustomer(1);
        Subscription reader = client.connection().subscribe("orders.push.billing");
        client.ok(
                "CONSUMER.CREATE.ORDERS-0.c",
                "{'stream_name':'ORDERS-0','config':{'name':'c','deliver_subject':'orders.push.billing'}}");

        publish("orders.ann.paid", "order");
        next(1, reader);
        publish("orders.ann.paid", "marker");

        assertThat(orders.await(2)).extracting(Stored::text).containsExactly("order", "marker");
    }

    @Test
    void shouldNeedNoFurtherPermissionOrImport() throws Exception {
        PartitionedOrders orders = byCustomer(4);
        ClusterClient shop = servers.connect("S", "shop");

        streamIn(servers.connect("S", "limited").once("orders.ann.a", new Headers(), ""));
        streamIn(shop.once("orders.ann.b", new Headers(), ""));
        shop.connection().publish("sold.ann.c", null);

        assertThat(orders.await(3))
                .allMatch(each -> each.stream().equals(orders.partitionOf("ann")))
                .extracting(Stored::subject)
                .containsExactly("orders.ann.a", "orders.ann.b", "orders.ann.c");
    }

    @Test
    void shouldAlsoReachAStreamOfTheSameNameElsewhere() throws Exception {
        PartitionedOrders orders = byCustomer(4);
        PartitionedOrders audited = new PartitionedOrders(servers.connect("S", "audit"), 1, "customer", 0);

        client.connection().publish("orders.ann.paid", "plain".getBytes(UTF_8));
        publish(orders.prefixOf("ann") + "orders.ann.paid", "prefixed");

        assertThat(orders.await(2)).extracting(Stored::text).containsExactly("plain", "prefixed");
        assertThat(audited.await(2)).extracting(Stored::text).containsExactly("plain", "prefixed");
    }

    @Test
    void shouldHonourTheExpectationsThatOnePartitionCanCheck() {
        byCustomer(4);

        streamIn(publish("orders.ann.paid", "", "Nats-Expected-Stream", "ORDERS"));
        streamIn(publish("orders.ann.paid", "", "Nats-Expected-Last-Subject-Sequence", "1"));
        streamIn(publish("orders.ann.paid", "", "Nats-Rollup", "sub"));

        assertThat(ClusterClient.codeOf(publish("orders.ann.paid", "", "Nats-Expected-Stream", "OTHER")))
                .isEqualTo(10060);
        Map.of(
                        "Nats-Expected-Last-Sequence",
                        "3",
                        "Nats-Rollup",
                        "all",
                        "Nats-Expected-Last-Subject-Sequence-Subject",
                        "orders.*.paid")
                .forEach((header, value) -> assertThat(
                                publish("orders.ann.paid", "", header, value).toString())
                        .contains("cannot have " + header));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldHoldPublishesUntilTheirPartitionIsOpen(int before) throws Exception {
        PartitionedOrders orders = byCustomer(before);
        orders.prepare(8);
        client.connection().publish("orders.bob.paid", "1".getBytes(UTF_8));
        orders.switchOver();
        client.connection().publish("orders.bob.paid", "2".getBytes(UTF_8));
        client.connection().publish(orders.prefixOf("bob") + "orders.bob.paid", "3".getBytes(UTF_8));

        orders.open();
        publish("orders.bob.paid", "4");

        assertThat(orders.await(4))
                .extracting(each -> each.stream() + ' ' + each.text())
                .containsExactly(before == 0 ? "ORDERS 1" : "ORDERS-0 1", "ORDERS-4 2", "ORDERS-4 3", "ORDERS-4 4");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldRecognizeAnIdFromBeforeTheChange(int before) throws Exception {
        PartitionedOrders orders = byCustomer(before);
        String parent = streamIn(publish("orders.bob.paid", "old", "Nats-Msg-Id", "1"));
        orders.growTo(8);

        JsonNode repeat = publish("orders.bob.paid", "repeat", "Nats-Msg-Id", "1");
        client.connection().publish("orders.bob.paid", new Headers().put("Nats-Msg-Id", "2"), "new".getBytes(UTF_8));
        publish("orders.bob.paid", "behind");

        assertThat(streamIn(repeat)).isEqualTo(parent);
        assertThat(repeat.path("duplicate").asBoolean()).isTrue();
        assertThat(orders.await(3)).extracting(Stored::text).containsExactly("old", "new", "behind");
        client.ok("STREAM.DELETE." + parent, "");
        assertThat(streamIn(publish("orders.bob.paid", "", "Nats-Msg-Id", "3"))).isEqualTo("ORDERS-4");
    }

    @ParameterizedTest
    @CsvSource({
        "0, CREATE, orders.*.>",
        "0, CREATE, orders.>",
        "0, UPDATE, orders.*.>",
        "0, UPDATE, orders.>",
        "2, CREATE, orders.*.>",
        "2, CREATE, orders.>"
    })
    void shouldLetAServiceDeclareTheOldStreamAgain(int before, String action, String subject) throws Exception {
        PartitionedOrders orders = byCustomer(before);
        orders.growTo(4);

        for (int start = 0; start < 2; start++) {
            client.ok("STREAM." + action + ".ORDERS", "{'name':'ORDERS','subjects':['%s']}".formatted(subject));
        }
        publish(orders.prefixOf("ann") + "orders.ann.paid", "prefixed");
        publish("orders.ann.paid", "plain");
        publish("ORDERS.retired.marker", "marker");

        assertThat(orders.await(3)).extracting(Stored::text).containsExactly("marker", "prefixed", "plain");
    }

    @Test
    void shouldGiveTheSubjectsBackWhenThePartitionsAreDeleted() {
        byCustomer(0).growTo(2);
        client.ok("STREAM.DELETE.ORDERS-0", "");
        client.ok("STREAM.DELETE.ORDERS-1", "");

        client.ok("STREAM.UPDATE.ORDERS", PartitionedOrders.UNDIVIDED.formatted(1));

        assertThat(streamIn(publish("orders.ann.paid", ""))).isEqualTo("ORDERS");
    }

    @Test
    void shouldReachAPartitionThatHasLostItsMetadata() {
        byCustomer(4);

        client.ok(
                "STREAM.UPDATE.ORDERS-0",
                "{'name':'ORDERS-0','subjects':['ORDERS.0.>'],'subject_transform':{'src':'*.*.>','dest':'>'}}");

        assertThat(streamIn(publish("orders.bob.paid", ""))).isEqualTo("ORDERS-0");
    }
}
