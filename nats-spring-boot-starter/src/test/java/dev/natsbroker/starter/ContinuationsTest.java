package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.reactive.ReactiveKeyValueBucket;
import dev.natsbroker.spring.reactive.ReactiveKeyValueOperations;
import dev.natsbroker.spring.reactive.ReactiveNatsOperations;
import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestPropertySource;
import reactor.core.publisher.Flux;

/** What follows on a reply, a confirmation or a change may block, and holds nobody else up. */
@NatsApplicationTest
@TestPropertySource(
        properties = {
            "nats.jetstream.streams.CONTINUATIONS.subjects=continuations.stored",
            "nats.jetstream.key-value-buckets.continuations.history=1"
        })
@Tag("full")
class ContinuationsTest {
    private static final int MANY = 40;

    @Autowired
    private NatsOperations nats;

    @Autowired
    private JetStreamOperations jetStream;

    @Autowired
    private ReactiveNatsOperations reactive;

    @Autowired
    private ReactiveKeyValueOperations keyValue;

    @Autowired
    private Echo echo;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Echo echo() {
            return new Echo();
        }
    }

    static class Echo {
        private volatile CountDownLatch mayReply = new CountDownLatch(0);

        @Subscribe("continuations.echo")
        String echo(String text) {
            return text;
        }

        @Subscribe("continuations.held")
        String echoLater(String text) {
            await(mayReply);
            return text;
        }
    }

    @Test
    void shouldRequestAndPublishInWhatFollowsOnAReply() throws Exception {
        String text = nats.requestAsync("continuations.echo", "a", String.class)
                .thenApply(reply -> nats.request("continuations.echo", reply, String.class))
                .thenApply(reply ->
                        jetStream.publish("continuations.stored", reply).getStream())
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(text).isEqualTo("CONTINUATIONS");
    }

    @Test
    void shouldRequestInWhatFollowsOnAConfirmation() throws Exception {
        PublishAck ack = jetStream
                .publishAsync("continuations.stored", "a")
                .whenComplete((stored, failure) -> nats.request("continuations.echo", "b", String.class))
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(ack.getStream()).isEqualTo("CONTINUATIONS");
    }

    @Test
    void shouldBlockInReactiveCode() {
        String reply = reactive.request("continuations.echo", "a", String.class)
                .map(first -> nats.request("continuations.echo", first + "b", String.class))
                .block(LIMIT);
        assertThat(reply).isEqualTo("ab");
    }

    @Test
    void shouldAnswerOthersWhileManyContinuationsBlock() throws Exception {
        // given
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch blocked = new CountDownLatch(MANY);
        List<CompletableFuture<Void>> blocking = new ArrayList<>();
        CountDownLatch mayReply = new CountDownLatch(1);
        echo.mayReply = mayReply;
        for (int i = 0; i < MANY; i++) {
            blocking.add(
                    nats.requestAsync("continuations.held", "a", String.class).thenAccept(reply -> {
                        blocked.countDown();
                        await(release);
                    }));
        }
        // What is added to a future that is complete runs on this thread, so the replies wait until now.
        mayReply.countDown();
        assertThat(blocked.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        // when
        String reply =
                nats.requestAsync("continuations.echo", "b", String.class).get(LIMIT.toSeconds(), TimeUnit.SECONDS);

        // then
        assertThat(reply).isEqualTo("b");
        release.countDown();
        CompletableFuture.allOf(blocking.toArray(CompletableFuture[]::new)).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldDeliverChangesInOrderToAWatcherThatBlocks() {
        ReactiveKeyValueBucket<String> bucket = keyValue.bucket("continuations", String.class);
        Flux<Integer> seen = bucket.watch(List.of("key"))
                .map(BucketEntry::value)
                .map(value -> nats.request("continuations.echo", value, String.class))
                .map(Integer::valueOf)
                .take(MANY);
        CompletableFuture<List<Integer>> all = seen.collectList().toFuture();
        // The watch may begin late and then see the last value first.
        for (int i = 0; !all.isDone(); i++) {
            bucket.put("key", Integer.toString(i)).block(LIMIT);
        }
        assertThat(all.join()).hasSize(MANY).isSorted();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
