package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.object.ObjectExistsException;
import dev.natsbroker.spring.object.ObjectNotFoundException;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StorageType;
import java.io.FileNotFoundException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.reactivestreams.Subscription;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.test.StepVerifier;

class ReactiveObjectStoreTemplateTest {

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static ObjectStoreTemplate stores;
    private static ReactiveObjectBucket files;

    @BeforeAll
    static void createStore() {
        stores = new ObjectStoreTemplate(nats.connectionFactory());
        stores.createOrUpdate(ObjectStoreConfiguration.builder("files")
                .storageType(StorageType.Memory)
                .build());
        files = new ReactiveObjectStoreTemplate(stores, 4).bucket("files");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Flux<DataBuffer> buffers(String... texts) {
        return Flux.fromArray(texts).map(text -> DefaultDataBufferFactory.sharedInstance.wrap(bytes(text)));
    }

    private static Mono<byte[]> content(String objectName) {
        return DataBufferUtils.join(files.get(objectName)).map(joined -> {
            byte[] all = new byte[joined.readableByteCount()];
            joined.read(all);
            DataBufferUtils.release(joined);
            return all;
        });
    }

    @Test
    void shouldDoWhatTheBlockingOneDoes() {
        StepVerifier.create(files.put("a", bytes("1"))
                        .then(files.put("b", new ByteArrayResource(bytes("22"))))
                        .map(ObjectInfo::getSize))
                .expectNext(2L)
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(files.getBytes("a").map(String::new))
                .expectNext("1")
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(files.list().map(ObjectInfo::getObjectName).filter(name -> name.length() == 1))
                .expectNext("a", "b")
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(files.rename("a", "b"))
                .expectError(ObjectExistsException.class)
                .verify(LIMIT);
        StepVerifier.create(files.rename("a", "c").then(files.info("a")))
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(Flux.concat(files.delete("c"), files.delete("b"), files.delete("none")))
                .expectNext(true, true, false)
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(files.getBytes("none"))
                .expectErrorSatisfies(ReactiveObjectStoreTemplateTest::assertMissing)
                .verify(LIMIT);
        StepVerifier.create(files.get("none"))
                .expectErrorSatisfies(ReactiveObjectStoreTemplateTest::assertMissing)
                .verify(LIMIT);
        StepVerifier.create(new ReactiveObjectStoreTemplate(stores)
                        .bucket("missing")
                        .info("a"))
                .expectError(BucketNotFoundException.class)
                .verify(LIMIT);
    }

    @Test
    void shouldMoveContentsInPieces() {
        // given: several chunks
        byte[] large = new byte[700_000];
        new Random(1).nextBytes(large);
        Flux<DataBuffer> pieces =
                DataBufferUtils.read(new ByteArrayResource(large), DefaultDataBufferFactory.sharedInstance, 10_000);

        // then
        StepVerifier.create(files.put("large", pieces).then(content("large")))
                .assertNext(read -> assertThat(read).isEqualTo(large))
                .expectComplete()
                .verify(LIMIT);
        StepVerifier.create(files.get("large"), 1)
                .consumeNextWith(DataBufferUtils::release)
                .thenCancel()
                .verify(LIMIT);
    }

    @Test
    @Tag("full")
    void shouldRequestContentSerially() {
        // given: content that is slow from the moment when earlier chunks make the upload request more
        AtomicInteger overlaps = new AtomicInteger();
        Flux<DataBuffer> pages = Flux.range(0, 120).map(page -> {
            LockSupport.parkNanos(page < 40 ? 0 : 10_000_000);
            return DefaultDataBufferFactory.sharedInstance.wrap(new byte[1 << 16]);
        });
        Flux<DataBuffer> watched = pages.hide()
                .transform(
                        Operators.<DataBuffer, DataBuffer>lift((source, target) -> new OverlapCount(target, overlaps)));

        // when
        files.put("export", watched).repeat(2).blockLast(LIMIT);

        // then
        assertThat(overlaps).hasValue(0);
    }

    /** Counts the calls of {@code request} that begin before another has returned. */
    private static final class OverlapCount extends BaseSubscriber<DataBuffer> {
        private final CoreSubscriber<? super DataBuffer> target;
        private final AtomicInteger overlaps;
        private final AtomicInteger requesting = new AtomicInteger();

        OverlapCount(CoreSubscriber<? super DataBuffer> target, AtomicInteger overlaps) {
            this.target = target;
            this.overlaps = overlaps;
        }

        @Override
        protected void hookOnSubscribe(Subscription source) {
            target.onSubscribe(new Subscription() {
                @Override
                public void request(long count) {
                    overlaps.addAndGet(requesting.getAndIncrement());
                    source.request(count);
                    requesting.decrementAndGet();
                }

                @Override
                public void cancel() {
                    source.cancel();
                }
            });
        }

        @Override
        protected void hookOnNext(DataBuffer page) {
            target.onNext(page);
        }

        @Override
        protected void hookOnComplete() {
            target.onComplete();
        }
    }

    @Test
    void shouldPassOnTheApplicationsOwnException() {
        // given
        RuntimeException rejected = new SecurityException("the content is not allowed");

        // when
        Mono<ObjectInfo> upload = files.put("rejected", buffers("part").concatWith(Flux.error(rejected)));

        // then
        StepVerifier.create(upload).expectErrorMatches(rejected::equals).verify(LIMIT);
    }

    @Test
    void shouldKeepTheOldObjectWhenTheNewOneFails() {
        // given
        files.put("kept", bytes("old")).block(LIMIT);

        // when
        Mono<ObjectInfo> broken =
                files.put("kept", buffers("ne").concatWith(Flux.error(new IllegalStateException("torn"))));

        // then
        StepVerifier.create(broken)
                .expectErrorSatisfies(
                        e -> assertThat(e).hasStackTraceContaining("torn").hasMessageContaining("kept"))
                .verify(LIMIT);
        assertThat(files.getBytes("kept").block(LIMIT)).asString().isEqualTo("old");
    }

    @Test
    void shouldWatch() {
        stores.createOrUpdate(ObjectStoreConfiguration.builder("watched")
                .storageType(StorageType.Memory)
                .build());
        ReactiveObjectBucket watched = new ReactiveObjectStoreTemplate(stores, 4).bucket("watched");
        watched.put("first", bytes("1")).block(LIMIT);
        StepVerifier.create(watched.watch().map(ObjectInfo::getObjectName))
                .expectNext("first")
                .then(() -> watched.put("second", bytes("2")).block(LIMIT))
                .expectNext("second")
                .thenCancel()
                .verify(LIMIT);
    }

    private static void assertMissing(Throwable error) {
        assertThat(error)
                .isInstanceOf(FileNotFoundException.class)
                .cause()
                .isInstanceOfSatisfying(
                        ObjectNotFoundException.class,
                        cause -> assertThat(cause.getObjectName()).isEqualTo("none"));
    }
}
