package dev.natsbroker.spring.client.producer;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Publishes to a stream whose partitions are declared, and have not been looked up yet. */
@Tag("full")
class UnroutedPublishesTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final ManualScheduler clock = new ManualScheduler();
    private final DefaultNatsConnectionFactory connections =
            new DefaultNatsConnectionFactory("test", nats::options, BrokerFixture.SETTINGS);
    private final JetStreamTemplate template = new JetStreamTemplate(connections, new PayloadConverters());
    private String subject;

    @BeforeEach
    void declareStream(TestInfo test) throws Exception {
        String name = test.getTestMethod().orElseThrow().getName();
        subject = "to." + name;
        Partitioning stream = new Partitioning(name, 2, null, List.of(subject));
        for (int number = 0; number < stream.count(); number++) {
            nats.client()
                    .jetStreamManagement()
                    .addStream(stream.configure(
                            StreamConfiguration.builder().name(name).build(), number));
        }

        connections.partitionRoutes().declare(stream);
    }

    @AfterEach
    void close() {
        connections.stop();
    }

    private void stopServer() throws InterruptedException {
        connections.start();
        connections.getConnection();
        nats.stop();
        await().until(() -> connections.getStatus() == Connection.Status.RECONNECTING);
    }

    private List<CompletableFuture<PublishAck>> publish(int count) {
        var calls = CompletableFuture.supplyAsync(() -> IntStream.range(0, count)
                .mapToObj(number -> template.publishAsync(subject, "x"))
                .toList());
        assertThat(calls).succeedsWithin(LIMIT.dividedBy(6));
        return calls.join();
    }

    @Test
    void shouldNotBlockTheCallerAndKeepTheOrder() throws Exception {
        stopServer();
        List<CompletableFuture<PublishAck>> sent = new ArrayList<>(publish(200));

        nats.restart();
        sent.addAll(publish(200));

        assertThat(template.publish(subject, "last").getSeqno()).isEqualTo(401);
        assertThat(sent).map(ack -> ack.join().getSeqno()).isSorted();
    }

    @Test
    void shouldNotLetABlockingPublishOvertakeThoseThatWait() throws Exception {
        stopServer();
        publish(200);
        CompletableFuture<PublishAck> last = new CompletableFuture<>();
        Thread caller = new Thread(() -> last.complete(
                template.to(subject).timeout(LIMIT).payload("last").publish()));
        caller.start();
        await().until(() -> caller.getState() == Thread.State.TIMED_WAITING);

        nats.restart();

        assertThat(last).succeedsWithin(LIMIT).extracting(PublishAck::getSeqno).isEqualTo(201L);
    }

    @Test
    void shouldCountTheLookupTowardsTheTimeout() throws Exception {
        connections.setScheduler(clock);
        stopServer();
        CompletableFuture<PublishAck> sent = publish(1).get(0);

        clock.advance(Duration.ofMinutes(2));

        assertThatThrownBy(sent::join).hasMessageContainingAll("was not sent", "could not be looked up");
        nats.restart();
        CompletableFuture<PublishAck> next = publish(1).get(0);
        await().until(() -> {
            clock.advance(Duration.ofMillis(50));
            return next.isDone();
        });
        assertThat(next.join().getSeqno()).isEqualTo(1);
    }
}
