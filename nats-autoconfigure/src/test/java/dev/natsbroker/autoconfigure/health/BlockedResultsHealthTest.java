package dev.natsbroker.autoconfigure.health;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.reactive.ReactiveKeyValueBucket;
import dev.natsbroker.spring.reactive.ReactiveKeyValueOperations;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Tag("full")
class BlockedResultsHealthTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final int READS = 250;

    @Test
    void shouldCheckHealthWhileResultsAreBlocked() {
        NATS.contextRunner()
                .withBean(Worker.class)
                .withPropertyValues(
                        "nats.jetstream.streams.JOBS.subjects=jobs",
                        "nats.jetstream.key-value-buckets.values.history=1")
                .run(context -> {
                    var indicator = new NatsHealthIndicator(
                            context.getBean(NatsConnectionFactory.class),
                            context.getBean(NatsListenerEndpointRegistry.class)::getContainers);
                    ReactiveKeyValueBucket<String> bucket =
                            context.getBean(ReactiveKeyValueOperations.class).bucket("values", String.class);
                    bucket.put("key", "value").block(LIMIT);
                    Semaphore database = new Semaphore(0);
                    try {
                        for (int i = 0; i < READS; i++) {
                            bucket.get("key").subscribe(value -> database.acquireUninterruptibly());
                        }
                        await().until(() -> database.getQueueLength() == READS);

                        // as Spring Boot calls it in a WebFlux application
                        Mono<Status> status = Mono.fromCallable(indicator::health)
                                .map(Health::getStatus)
                                .subscribeOn(Schedulers.boundedElastic());

                        assertThat(status.block(LIMIT)).isEqualTo(Status.UP);
                    } finally {
                        database.release(READS);
                    }
                });
    }

    static class Worker {
        @JetStreamListener(stream = "JOBS", consumer = "worker")
        void work() {}
    }
}
