package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Statistics;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.test.StepVerifier;
import tools.jackson.databind.json.JsonMapper;

/** When a watch or a subscription fails, and when it waits. */
@Tag("full")
class SubscriptionEndsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final PayloadConverters converters = new PayloadConverters(new JacksonConverter(JsonMapper.shared()));
    private final DefaultNatsConnectionFactory connections =
            new DefaultNatsConnectionFactory("default", nats::options, BrokerFixture.SETTINGS);
    private final KeyValueTemplate keyValue = new KeyValueTemplate(connections, converters);
    private final ReactiveKeyValueTemplate buckets = new ReactiveKeyValueTemplate(keyValue);

    @BeforeEach
    void connect() {
        connections.start();
    }

    @AfterEach
    void disconnect() {
        connections.destroy();
    }

    @Test
    void shouldWaitForABucketThatIsDeclared() {
        // given: a first attempt has failed
        connections.pendingDeclarations().add(List.of("KV_late"));
        Statistics statistics = connections.getConnection().getStatistics();
        long before = statistics.getRequestsSent();
        CompletableFuture<BucketEntry<Integer>> first =
                buckets.bucket("late", Integer.class).watch(List.of(">")).next().toFuture();
        await().until(() -> first.isDone() || statistics.getRequestsSent() - before >= 2);

        // when
        keyValue.createOrUpdate(KeyValueConfiguration.builder("late")
                .storageType(StorageType.Memory)
                .build());
        keyValue.bucket("late", Integer.class).put("a", 1);

        // then
        assertThat(first).succeedsWithin(LIMIT).extracting(BucketEntry::key).isEqualTo("a");
    }

    @Test
    void shouldFailForABucketThatIsNotDeclared() {
        StepVerifier.create(buckets.bucket("missing", Integer.class).watch(List.of(">")))
                .expectError(BucketNotFoundException.class)
                .verify(LIMIT);
    }

    @Test
    void shouldFailASubscriptionOnShutdown() {
        ReactiveNatsTemplate template =
                new ReactiveNatsTemplate(new NatsTemplate(connections, converters), connections, converters);

        StepVerifier.create(template.subscribe("news", Integer.class))
                .then(() -> template.publish("news", 1).block(LIMIT))
                .expectNext(1)
                .then(connections::stop)
                .expectError(NatsConnectionException.class)
                .verify(LIMIT);
    }
}
