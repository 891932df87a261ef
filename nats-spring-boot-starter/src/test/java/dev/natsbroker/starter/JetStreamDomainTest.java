package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.ReceivedMessage;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterPublisher;
import dev.natsbroker.spring.object.ObjectStoreOperations;
import dev.natsbroker.spring.reactive.ReactiveDelivery;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.reactive.ReactiveKeyValueOperations;
import dev.natsbroker.spring.reactive.ReactiveObjectStoreOperations;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StorageType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;

/** One property directs a whole application to the JetStream of another domain or account. */
@EmbeddedOnly
@Tag("full")
@SuppressWarnings("try") // closing a connection may be interrupted
class JetStreamDomainTest {
    @TempDir
    Path folder;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    static class Listeners {
        final List<String> pulled = new CopyOnWriteArrayList<>();
        final List<String> ordered = new CopyOnWriteArrayList<>();

        @JetStreamListener(stream = "ORDERS", consumer = "billing", deadLetter = "dead.billing", maxAttempts = "1")
        void pull(String order) {
            pulled.add(order);
            if (pulled.size() == 1) {
                throw new IllegalStateException("not yet");
            }
        }

        @JetStreamListener(stream = "ORDERS", mode = DeliveryMode.ORDERED)
        void follow(String order) {
            ordered.add(order);
        }
    }

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withPropertyValues(Wait.PROPERTIES.toArray(String[]::new));

    private final ApplicationContextRunner shop = application
            .withBean(Listeners.class)
            .withPropertyValues(
                    "nats.jetstream.streams.ORDERS.subjects=orders.*",
                    "nats.jetstream.streams.ORDERS.consumers.fetched.ack-wait=1h",
                    "nats.jetstream.streams.ORDERS.consumers.consumed.ack-wait=1h",
                    "nats.jetstream.streams.DEAD.subjects=dead.*",
                    "nats.jetstream.key-value-buckets.stock.history=2",
                    "nats.jetstream.object-store-buckets.files.description=Files");

    private static NatsBroker start(String conf) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf + "\n", base)
                .options());
    }

    private String jetStream(String domain) {
        return "jetstream { store_dir: \"%s\", domain: %s }\n".formatted(folder.resolve(domain), domain);
    }

    private NatsBroker hub() {
        return start(jetStream("hub") + "leafnodes { host: 127.0.0.1, port: -1 }");
    }

    private static NatsBroker leafOf(NatsBroker hub, String conf) throws Exception {
        NatsBroker leaf = start(conf + "leafnodes { remotes: [{url: \"%s\"}] }".formatted(hub.leafNodeUri()));
        try (Connection connection = Nats.connect(leaf.clientUri().toString())) {
            await().until(() -> connection.request("$JS.hub.API.INFO", null, Wait.BRIEF) != null);
        }
        return leaf;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldUseTheHubThroughALeafNode(boolean leafHasJetStream) throws Exception {
        try (NatsBroker hub = hub();
                NatsBroker leaf = leafOf(hub, leafHasJetStream ? jetStream("leaf") : "");
                Connection atHub = Nats.connect(hub.clientUri().toString())) {
            shop.withPropertyValues("nats.servers=" + leaf.clientUri(), "nats.jetstream.domain=hub")
                    .run(context -> useEverything(context, atHub));
        }
    }

    @Test
    void shouldUseTheJetStreamOfAnotherAccount() throws Exception {
        try (NatsBroker server = start(jetStream("hub") + """
                    accounts {
                      SHOP { jetstream: enabled, users: [{user: shop, password: p}]
                        exports: [
                          {service: "$JS.API.>", response_type: stream}, {service: "orders.*"}, {service: "$JS.ACK.>"}
                          {service: "$KV.>"}, {service: "$O.>"}, {service: "$BROKER.API.>"}, {service: "dead.*"}, {stream: "_INBOX.app.>"}
                        ] }
                      APP { users: [{user: app, password: p}]
                        imports: [
                          {service: {account: SHOP, subject: "$JS.API.>"}, to: "shop.API.>"}
                          {service: {account: SHOP, subject: "orders.*"}}, {service: {account: SHOP, subject: "dead.*"}}
                          {service: {account: SHOP, subject: "$JS.ACK.>"}}, {service: {account: SHOP, subject: "$O.>"}}
                          {service: {account: SHOP, subject: "$KV.>"}, to: "shop.API.$KV.>"}
                          {service: {account: SHOP, subject: "$BROKER.API.>"}, to: "$BROKER.shop.API.>"}
                          {stream: {account: SHOP, subject: "_INBOX.app.>"}}
                        ] }
                    }""");
                Connection owner = Nats.connect("nats://shop:p@127.0.0.1:" + server.port())) {
            shop.withPropertyValues(
                            "nats.servers=nats://app:p@127.0.0.1:" + server.port(),
                            "nats.inbox-prefix=_INBOX.app.",
                            "nats.jetstream.api-prefix=shop.API")
                    .run(context -> useEverything(context, owner));
        }
    }

    private static void useEverything(AssertableApplicationContext context, Connection owner) throws Exception {
        JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
        Listeners listeners = context.getBean(Listeners.class);

        jetStream.publish("orders.new", "first");

        List<ReceivedMessage<String>> fetched = jetStream.fetch("ORDERS", "fetched", 1, Wait.LIMIT, String.class);
        assertThat(fetched).map(ReceivedMessage::getPayload).containsExactly("first");
        assertThat(context.getBean(ReactiveJetStreamOperations.class)
                        .consume("ORDERS", "consumed", String.class)
                        .map(ReactiveDelivery::value)
                        .blockFirst(Wait.LIMIT))
                .isEqualTo("first");
        await().until(() -> listeners.ordered.equals(List.of("first")));

        await().until(() -> messagesIn("DEAD", owner) == 1);
        jetStream.redrive("DEAD", Redrive.all());
        await().until(() -> listeners.pulled.equals(List.of("first", "first")));
        await().until(() -> messagesIn("DEAD", owner) == 0);

        KeyValueBucket<String> stock = context.getBean(KeyValueOperations.class).bucket("stock", String.class);
        stock.put("nails", "7");
        stock.put("screws", "8");
        stock.delete("screws");
        assertThat(stock.keys()).containsExactly("nails");
        assertThat(owner.keyValue("stock").get("nails").getValueAsString()).isEqualTo("7");

        byte[] text = "text".getBytes(StandardCharsets.UTF_8);
        context.getBean(ObjectStoreOperations.class).bucket("files").put("a", text);
        assertThat(context.getBean(ObjectStoreOperations.class)
                        .bucket("files")
                        .get("a")
                        .getContentAsByteArray())
                .isEqualTo(text);
        assertThat(owner.objectStore("files").getInfo("a").getSize()).isEqualTo(text.length);

        Connection injected = context.getBean(Connection.class);
        assertThat(injected.jetStreamManagement().getStreamNames()).contains("ORDERS");
        assertThat(injected.keyValue("stock").get("nails").getValueAsString()).isEqualTo("7");

        new DeadLetterPublisher(
                        "dead.own", context.getBean(NatsConnectionFactory.class).getJetStreamOptions(), Wait.LIMIT)
                .publish(fetched.get(0).getMessage(), new IllegalStateException());
        MessageInfo letter = owner.jetStreamManagement().getLastMessage("DEAD", "dead.own");
        assertThat(letter.getHeaders().get(NatsHeaders.DEAD_LETTER_DOMAIN)).containsExactly("hub");
        assertThat(letter.getHeaders().getFirst("Nats-Msg-Id")).startsWith("dead-letter.hub.ORDERS.fetched.1@");
        useReactiveBuckets(context, owner);
    }

    private static void useReactiveBuckets(AssertableApplicationContext context, Connection owner) throws Exception {
        var stock = context.getBean(ReactiveKeyValueOperations.class).bucket("stock", String.class);
        assertThat(stock.put("bolts", "9").then(stock.get("bolts")).block(Wait.LIMIT))
                .isEqualTo("9");
        assertThat(stock.watch(List.of("bolts"))
                        .mapNotNull(entry -> entry.value())
                        .blockFirst(Wait.LIMIT))
                .isEqualTo("9");

        var files = context.getBean(ReactiveObjectStoreOperations.class).bucket("files");
        long before = messagesIn("OBJ_files", owner);
        files.put("replaced", new byte[] {1}).repeat(1).blockLast(Wait.LIMIT);
        assertThat(files.getBytes("replaced").block(Wait.LIMIT)).containsExactly(1);
        assertThat(messagesIn("OBJ_files", owner)).isEqualTo(before + 2);
    }

    private static long messagesIn(String stream, Connection connection) throws Exception {
        return connection
                .jetStreamManagement()
                .getStreamInfo(stream)
                .getStreamState()
                .getMsgCount();
    }

    @Test
    void shouldGiveEachConnectionItsOwnDomainAndLetCodeOverrideIt() throws Exception {
        KeyValueConfiguration.Builder bucket = KeyValueConfiguration.builder().storageType(StorageType.Memory);
        try (NatsBroker hub = hub();
                NatsBroker leaf = leafOf(hub, jetStream("leaf"))) {
            application
                    .withPropertyValues(
                            "nats.servers=" + leaf.clientUri(),
                            "nats.connections.central.servers=" + leaf.clientUri(),
                            "nats.connections.central.jetstream.domain=hub")
                    .run(context -> {
                        context.getBean(KeyValueOperations.class)
                                .createOrUpdate(bucket.name("here").build());
                        context.getBean("centralKeyValueTemplate", KeyValueOperations.class)
                                .createOrUpdate(bucket.name("there").build());

                        Connection central = context.getBean("centralNatsConnection", Connection.class);
                        JetStreamOptions patient = JetStreamOptions.builder()
                                .requestTimeout(Duration.ofMinutes(1))
                                .build();
                        JetStreamOptions local =
                                JetStreamOptions.builder().domain("leaf").build();
                        assertThat(central.jetStreamManagement(patient).getStreamNames())
                                .containsExactly("KV_there");
                        assertThat(central.jetStreamManagement(local).getStreamNames())
                                .containsExactly("KV_here");
                    });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hub, shop.API, remove one of them",
        "a.b, '', a domain is one token",
        "'', shop.>, a subject of printable ASCII without wildcards"
    })
    void shouldFailTheStartForAnInvalidAddress(String domain, String prefix, String reason) {
        application
                .withPropertyValues(
                        "nats.startup=on-demand",
                        "nats.jetstream.domain=" + domain,
                        "nats.jetstream.api-prefix=" + prefix)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(reason));
    }
}
