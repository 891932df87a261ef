package dev.natsbroker.spring.kv;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.ReadListener;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Calls to a server of a cluster while nobody answers for a stream, as during an election, and for longer than two retries. */
@Tag("full")
class ElectionTest {
    private static final String SUBJECT = "$KV.b.key";
    private static final KeyValueConfiguration BUCKET =
            KeyValueConfiguration.builder("b").storageType(StorageType.Memory).build();

    private final Semaphore refusals = new Semaphore(0);
    private NatsBroker broker;
    private DefaultNatsConnectionFactory connections;
    private KeyValueTemplate buckets;
    private KeyValueBucket<String> bucket;
    private JetStreamTemplate streams;

    @BeforeEach
    void loseTheStream(@TempDir Path store) throws Exception {
        broker = NatsBroker.builder()
                .options(BrokerOptions.builder()
                        .host("127.0.0.1")
                        .port(0)
                        .cluster(cluster -> cluster.name("C").host("127.0.0.1").port(-1))
                        .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                        .build())
                .start();
        Options options = Options.builder()
                .server(broker.clientUri().toString())
                .connectionTimeout(LIMIT)
                .readListener(new ReadListener() {
                    @Override
                    public void message(String operation, Message message) {
                        refusals.release(message.isStatusMessage() ? 1 : 0);
                    }
                })
                .build();
        connections = new DefaultNatsConnectionFactory("test", () -> options, BrokerFixture.SETTINGS);
        connections.start();
        PayloadConverters converters = new PayloadConverters(new JacksonConverter(JsonMapper.shared()));
        streams = new JetStreamTemplate(connections, converters, LIMIT, SendObservations.NONE);
        buckets = new KeyValueTemplate(connections, converters);
        buckets.createOrUpdate(BUCKET);
        bucket = buckets.bucket("b", String.class);
        bucket.put("key", "old");
        bucket.get("key");
        connections.getConnection().keyValueManagement().delete("b");
    }

    @AfterEach
    void stop() {
        connections.stop();
        broker.stop();
    }

    private <T> T afterAnElection(Supplier<T> call) throws Exception {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(call, task -> new Thread(task).start());
        assertThat(refusals.tryAcquire(3, LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        buckets.createOrUpdate(BUCKET);
        return result.get();
    }

    @Test
    void shouldPublish() throws Exception {
        assertThat(afterAnElection(
                        () -> streams.to(SUBJECT).timeout(LIMIT).publish().getSeqno()))
                .isOne();
    }

    @Test
    void shouldPublishAsynchronously() throws Exception {
        assertThat(afterAnElection(() ->
                        streams.to(SUBJECT).timeout(LIMIT).publishAsync().join().getSeqno()))
                .isOne();
    }

    @Test
    void shouldPut() throws Exception {
        assertThat(afterAnElection(() -> bucket.put("key", "new"))).isOne();
    }

    @Test
    void shouldReadAndCreateForAnUpdate() throws Exception {
        assertThat(afterAnElection(() -> String.valueOf(bucket.update("key", before -> "new"))))
                .isEqualTo("new");
    }

    @Test
    void shouldGiveUpAtTheTimeout() {
        assertThatThrownBy(() ->
                        streams.to(SUBJECT).timeout(Duration.ofMillis(600)).publish())
                .isInstanceOf(NatsException.class);
    }
}
