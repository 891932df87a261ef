package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.RequestMany;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.object.ObjectBucket;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectMeta;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import tools.jackson.databind.json.JsonMapper;

/** The server's clock stands still, so it removes no idle consumer, and refuses the 1,001st of a stream. */
@Tag("full")
class CallsCleanUpTest {
    private static final int CALLS = 3_000;
    private static final byte[] CONTENT = new byte[400];

    @RegisterExtension
    static final BrokerFixture nats = BrokerFixture.inVirtualTime();

    private static Connection connection;
    private static NatsTemplate core;
    private static ReactiveNatsTemplate reactiveCore;
    private static JetStreamManagement streams;
    private static KeyValueTemplate keyValue;
    private static KeyValueBucket<String> values;
    private static ObjectBucket files;
    private static ReactiveKeyValueBucket<String> reactiveValues;
    private static ReactiveObjectBucket reactiveFiles;

    @BeforeAll
    static void createBuckets() throws Exception {
        NatsConnectionFactory connections = nats.connectionFactory();
        PayloadConverters converters = new PayloadConverters(new JacksonConverter(JsonMapper.shared()));
        streams = nats.client().jetStreamManagement();
        connection = connections.getConnection();
        core = new NatsTemplate(connections, converters);
        reactiveCore = new ReactiveNatsTemplate(core, connections, converters);
        nats.client()
                .createDispatcher(request -> nats.client().publish(request.getReplyTo(), request.getData()))
                .subscribe("echo");
        nats.client().flush(LIMIT);
        keyValue = new KeyValueTemplate(connections, converters);
        ObjectStoreTemplate stores = new ObjectStoreTemplate(connections);
        keyValue.createOrUpdate(KeyValueConfiguration.builder("values")
                .storageType(StorageType.Memory)
                .build());
        stores.createOrUpdate(ObjectStoreConfiguration.builder("files")
                .storageType(StorageType.Memory)
                .build());
        values = keyValue.bucket("values", String.class);
        files = stores.bucket("files");
        reactiveValues = new ReactiveKeyValueTemplate(keyValue).bucket("values", String.class);
        reactiveFiles = new ReactiveObjectStoreTemplate(stores).bucket("files");
        values.put("a", "text");
        files.put("small", CONTENT);
        files.put(ObjectMeta.builder("chunks").chunkSize(20).build(), new ByteArrayInputStream(CONTENT));
    }

    private static Named<Executable> call(String name, Executable call) {
        return Named.of(name, call);
    }

    static Stream<Named<Executable>> calls() {
        return Stream.of(
                call(
                        "several replies",
                        () -> core.to("echo")
                                .payload("a")
                                .requestMany(RequestMany.within(LIMIT).atMost(1), String.class)),
                call(
                        "cancelled subscription",
                        () -> reactiveCore
                                .subscribe("news", String.class)
                                .subscribe()
                                .dispose()),
                call("history", () -> assertThat(values.history("a")).hasSize(1)),
                call("keys", () -> assertThat(values.keys()).hasSize(1)),
                call("watch", () -> values.watch(List.of("a"), entry -> {}).close()),
                call("list", () -> assertThat(files.list()).hasSize(2)),
                call("watch objects", () -> files.watch(info -> {}).close()),
                call(
                        "one chunk",
                        () -> assertThat(files.get("small").getContentAsByteArray())
                                .isEqualTo(CONTENT)),
                call(
                        "download that is not closed",
                        () -> files.get("chunks").getInputStream().readAllBytes()),
                call(
                        "download that is not read",
                        () -> files.get("chunks").getInputStream().close()),
                call("reactive history", () -> reactiveValues.history("a").blockFirst(LIMIT)),
                call("reactive keys", () -> reactiveValues.keys().blockFirst(LIMIT)),
                call("reactive list", () -> reactiveFiles.list().blockFirst(LIMIT)),
                call("reactive watch", () -> reactiveValues.watch(List.of("a")).blockFirst(LIMIT)),
                call("reactive watch of objects", () -> reactiveFiles.watch().blockFirst(LIMIT)),
                call("reactive bytes", () -> reactiveFiles.getBytes("chunks").block(LIMIT)),
                call("cancelled download", () -> reactiveFiles.get("chunks").blockFirst(LIMIT)),
                call(
                        "watch that is cancelled at once",
                        () -> reactiveValues.watch(List.of("a")).subscribe().dispose()));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void shouldLeaveNoConsumerOrSubscription(Executable call) throws Throwable {
        for (int n = 0; n < CALLS; n++) {
            call.execute();
        }

        assertNoConsumers();
        await().untilAsserted(() ->
                assertThat(subscriptions()).as("the inbox of all replies").isOne());
    }

    private static int subscriptions() {
        return nats.broker()
                .view()
                .clients()
                .find(connection.getServerInfo().getClientId())
                .snapshot(false)
                .subscriptions();
    }

    private static void assertNoConsumers() {
        await().untilAsserted(() -> {
            assertThat(streams.getConsumerNames("KV_values")).isEmpty();
            assertThat(streams.getConsumerNames("OBJ_files")).isEmpty();
        });
    }

    @Test
    void shouldRemoveTheConsumerOfAnInterruptedDownload() throws Exception {
        InputStream download = files.get("chunks").getInputStream();

        Thread.currentThread().interrupt();
        download.close();

        assertThat(Thread.interrupted()).isTrue();
        assertNoConsumers();
    }

    @Test
    void shouldLetMoreThanAThousandAtOnceWait() throws Exception {
        List<InputStream> open = new ArrayList<>();
        // Nobody reads or closes them, so the later ones wait until the first are idle.
        for (int n = 0; n < 1_100; n++) {
            open.add(files.get("chunks").getInputStream());
        }

        assertThat(Flux.range(0, CALLS)
                        .flatMap(n -> reactiveFiles.get("chunks").last(), CALLS)
                        .count()
                        .block(LIMIT))
                .isEqualTo(CALLS);
        for (InputStream download : open) {
            assertThat(download.readAllBytes()).isEqualTo(CONTENT);
        }
        assertNoConsumers();
    }

    @Test
    void shouldWaitForListingsButNotForWatches() throws Exception {
        streams.addStream(StreamConfiguration.builder(
                        KeyValueConfiguration.builder("narrow").build().getBackingConfig())
                .storageType(StorageType.Memory)
                .maxConsumers(1)
                .build());
        KeyValueBucket<String> narrow = keyValue.bucket("narrow", String.class);
        narrow.put("a", "text");
        var reactive = new ReactiveKeyValueTemplate(keyValue).bucket("narrow", String.class);

        assertThat(Flux.range(0, 200)
                        .flatMap(n -> reactive.history("a"))
                        .count()
                        .block(LIMIT))
                .isEqualTo(200);

        var watch = narrow.watch(List.of("a"), entry -> {});
        assertThatThrownBy(() -> narrow.history("a")).hasMessageContaining("maximum consumers");
        watch.close();
    }
}
