package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.kv.KeyExistsException;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.impl.NoOpStatistics;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.json.JsonMapper;

/** Concurrent reads must not make the connection a slow consumer, and those who pause must not delay the others. */
@Tag("full")
class BucketLimitsTest {
    private static final byte[] LARGE = new byte[800_000];

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final SlowReader line = new SlowReader();
    private final DefaultNatsConnectionFactory connections = new DefaultNatsConnectionFactory(
            "default",
            () -> new Options.Builder(nats.options()).statisticsCollector(line).build(),
            BrokerFixture.SETTINGS);
    private final KeyValueTemplate keyValue =
            new KeyValueTemplate(connections, new PayloadConverters(new JacksonConverter(JsonMapper.shared())));
    private final ObjectStoreTemplate stores = new ObjectStoreTemplate(connections);
    private final KeyValueBucket<byte[]> blocking = keyValue.bucket("pages", byte[].class);
    private final ReactiveKeyValueBucket<byte[]> pages =
            new ReactiveKeyValueTemplate(keyValue).bucket("pages", byte[].class);
    private final ReactiveObjectBucket files = new ReactiveObjectStoreTemplate(stores).bucket("files");
    private final Scheduler threads = Schedulers.newBoundedElastic(300, 1_000, "callers");
    private final Disposable.Composite open = Disposables.composite(threads);

    /** Holds the connection's reading thread to 100 MB/s, so that the server has to buffer as it does for a real network. */
    private static final class SlowReader extends NoOpStatistics {
        final AtomicInteger reconnects = new AtomicInteger();

        @Override
        public void registerRead(long bytes) {
            LockSupport.parkNanos(bytes * 10);
        }

        @Override
        public void incrementReconnects() {
            reconnects.incrementAndGet();
        }
    }

    @BeforeEach
    void createBuckets() {
        connections.start();
        keyValue.createOrUpdate(KeyValueConfiguration.builder("pages")
                .storageType(StorageType.Memory)
                .maxHistoryPerKey(64)
                .build());
        stores.createOrUpdate(ObjectStoreConfiguration.builder("files")
                .storageType(StorageType.Memory)
                .build());
    }

    @AfterEach
    void deleteBuckets() {
        open.dispose();
        keyValue.deleteBucket("pages");
        stores.deleteBucket("files");
        connections.destroy();
    }

    private void assertAllArrive(int count, IntFunction<Publisher<?>> call) {
        Long arrived = Flux.range(0, count)
                .flatMap(n -> Flux.from(call.apply(n)).hasElements().filter(any -> any), count)
                .count()
                .block(LIMIT);
        assertThat(arrived).isEqualTo(count);
        assertThat(line.reconnects).hasValue(0);
    }

    private <T> Mono<T> onOwnThread(Callable<T> call) {
        return Mono.fromCallable(call).subscribeOn(threads);
    }

    private void putLarge(int count) {
        for (int n = 0; n < count; n++) {
            blocking.put("a", LARGE);
        }
    }

    @Test
    void shouldReadLargeValuesAfterSmallOnes() {
        blocking.put("a", new byte[1]);
        assertAllArrive(1_000, n -> pages.get("a"));

        putLarge(1);

        assertAllArrive(300, n -> pages.get("a"));
    }

    @Test
    void shouldReadLargeValuesOnManyThreads() {
        putLarge(1);

        assertAllArrive(300, n -> onOwnThread(() -> blocking.get("a")));
        assertAllArrive(
                300,
                n -> onOwnThread(() -> blocking.create("a", new byte[1])).onErrorReturn(KeyExistsException.class, 0L));
    }

    @Test
    void shouldReadManyHistories() {
        putLarge(4);

        assertAllArrive(50, n -> onOwnThread(() -> blocking.history("a").size()).filter(size -> size == 4));
    }

    @Test
    void shouldStartManyWatches() {
        for (int n = 0; n < 20; n++) {
            blocking.put("k" + n, LARGE);
        }

        assertAllArrive(30, n -> pages.watch(List.of(">")).skip(19).next());
    }

    @Test
    void shouldDownloadManyObjects() {
        files.put("a", new byte[2_000_000]).block(LIMIT);

        assertAllArrive(100, n -> files.get("a").last());
        assertAllArrive(
                100, n -> onOwnThread(() -> stores.bucket("files").get("a").getContentAsByteArray().length));
    }

    @Test
    void shouldListWhileAWatchPausesWhoseConsumerIsGone() throws Exception {
        // given a watch that has received its first window
        putLarge(10);
        keyValue.createOrUpdate(KeyValueConfiguration.builder("gone")
                .storageType(StorageType.Memory)
                .build());
        for (int n = 0; n < 400; n++) {
            keyValue.bucket("gone", byte[].class).put("k" + n, new byte[10_000]);
        }
        Connection observer = nats.connect();
        AtomicInteger answers = new AtomicInteger();
        observer.createDispatcher(answer -> answers.incrementAndGet()).subscribe("$JS.FC.>");
        observer.flush(LIMIT);
        BaseSubscriber<Object> slow = new BaseSubscriber<>() {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(1);
            }
        };
        open.add(slow);
        new ReactiveKeyValueTemplate(keyValue)
                .bucket("gone", byte[].class)
                .watch(List.of(">"))
                .subscribe(slow);
        await().until(() -> observer.jetStreamManagement().getConsumers("KV_gone").stream()
                .anyMatch(consumer -> consumer.getDelivered().getConsumerSequence() > 190));

        // when it asks for a window that never comes
        keyValue.deleteBucket("gone");
        await().until(() -> {
            slow.request(5);
            return answers.get() > 0;
        });

        // then
        assertThat(blocking.history("a")).hasSize(10);
    }

    @Test
    void shouldServeOthersWhileDownloadsAndWatchesPause() throws Exception {
        // given
        byte[] content = new byte[5_000_000];
        new Random(1).nextBytes(content);
        files.put("a", content).block(LIMIT);
        putLarge(10);
        List<InputStream> paused = new ArrayList<>();
        for (int n = 0; n < 20; n++) {
            paused.add(stores.bucket("files").get("a").getInputStream());
        }
        for (int n = 0; n < 5; n++) {
            open.add(pages.watch(List.of(">"), KeyValueWatchOption.INCLUDE_HISTORY)
                    .concatMap(entry -> Mono.never())
                    .subscribe());
        }

        // then
        assertAllArrive(20, n -> pages.update("b" + n, none -> pages.get("a").block(LIMIT)));
        assertThat(blocking.history("a")).hasSize(10);
        assertThat(files.getBytes("a").block(LIMIT)).isEqualTo(content);

        // and they resume, although the server has removed their consumers
        await().until(() -> connections
                .getConnection()
                .jetStreamManagement()
                .getConsumerNames("OBJ_files")
                .isEmpty());
        for (InputStream download : paused) {
            try (download) {
                assertThat(download.readAllBytes()).isEqualTo(content);
            }
        }
    }
}
