package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.json.JsonMapper;

/** Any number of operators may block on the results of single calls. */
@Tag("full")
class ResultThreadsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static KeyValueTemplate keyValue;
    private static ReactiveKeyValueBucket<Integer> numbers;

    @BeforeAll
    static void createBucket() {
        keyValue = new KeyValueTemplate(
                nats.connectionFactory(), new PayloadConverters(new JacksonConverter(JsonMapper.shared())));
        keyValue.createOrUpdate(KeyValueConfiguration.builder("numbers")
                .storageType(StorageType.Memory)
                .build());
        numbers = new ReactiveKeyValueTemplate(keyValue).bucket("numbers", Integer.class);
        keyValue.bucket("numbers", Integer.class).put("a", 1);
    }

    /** Blocks 2,000 operators, runs {@code meanwhile}, and then lets each operator block on a call of its own. */
    private static void blockAll(Runnable meanwhile, IntFunction<Mono<?>> inner) {
        Semaphore gate = new Semaphore(0);
        AtomicInteger entered = new AtomicInteger();
        CompletableFuture<Long> done = Flux.range(0, 2_000)
                .flatMap(
                        n -> numbers.get("a").filter(value -> {
                            entered.incrementAndGet();
                            gate.acquireUninterruptibly();
                            return inner.apply(n).block(LIMIT) != null;
                        }),
                        2_000)
                .count()
                .toFuture();
        try {
            await().until(() -> entered.get() == 2_000);
            meanwhile.run();
        } finally {
            gate.release(2_000);
        }
        assertThat(done).succeedsWithin(LIMIT).isEqualTo(2_000L);
    }

    @Test
    void shouldServeSubscriptionsWhileAllAreBlocked() {
        blockAll(() -> assertThat(numbers.watch(List.of("a")).blockFirst(LIMIT)).isNotNull(), Mono::just);
    }

    @Test
    void shouldDeliverOtherResultsWhileAllAreBlocked() {
        blockAll(() -> assertThat(numbers.get("a").block(LIMIT)).isEqualTo(1), Mono::just);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "chain", "delayed", "update", "nested"})
    void shouldLetEveryOperatorBlockOnAnotherCall(String kind) {
        blockAll(() -> {}, n -> switch (kind) {
            case "chain" -> numbers.get("a").flatMap(value -> numbers.put("b" + n, value));
            case "delayed" -> Mono.delay(Duration.ofMillis(1)).then(numbers.get("a"));
            case "update" -> numbers.update("c" + n, none -> numbers.get("a").block(LIMIT));
            case "nested" ->
                numbers.get("a").mapNotNull(value -> numbers.get("a").block(LIMIT));
            default -> numbers.get("a");
        });
    }
}
