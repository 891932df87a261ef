package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/** The leader of a stream changes while thousands of asynchronous publishes are under way. */
@EmbeddedOnly
@SpringBootTest(
        properties = {
            "spring.main.banner-mode=off",
            "nats.jetstream.publish-timeout=3s",
            "nats.jetstream.streams.LOG.subjects=LOG.>",
            "nats.jetstream.streams.LOG.replicas=3"
        })
@EmbeddedNats(servers = 3)
@Tag("full")
class PublishOrderInClusterTest {
    private static final int BURST = 1_500;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Autowired
    JetStreamOperations jetStream;

    private final List<CompletableFuture<PublishAck>> sent = new ArrayList<>();

    @Test
    void shouldKeepOrderAndTellTrueSequences(NatsFaults faults) {
        // when
        publishUntilOneIsStored();
        publishBurst();
        jetStream.execute(connection -> {
            connection.publish("$JS.API.STREAM.LEADER.STEPDOWN.LOG", connection.createInbox(), null);
            return true;
        });
        publishBurst();
        publishUntilOneIsStored();
        int leader = faults.leaderOf("LOG");
        publishBurst();
        faults.killServer(leader);
        publishBurst();
        long last = publishUntilOneIsStored();
        await().until(() -> sent.stream().allMatch(CompletableFuture::isDone));

        // then
        SortedMap<Long, String> stored = await().ignoreExceptionsInstanceOf(NatsException.class)
                .until(() -> StoredMessages.of(jetStream, "LOG", last), Objects::nonNull);
        List<PublishAck> acks = new ArrayList<>();
        for (int i = 0; i < sent.size(); i++) {
            if (!sent.get(i).isCompletedExceptionally()) {
                PublishAck ack = sent.get(i).join();
                assertThat(stored.get(ack.getSeqno())).isEqualTo(Integer.toString(i));
                acks.add(ack);
            }
        }
        assertThat(acks)
                .filteredOn(ack -> !ack.isDuplicate())
                .map(PublishAck::getSeqno)
                .isSorted();
        assertThat(stored.values()).doesNotHaveDuplicates();
    }

    private void publishBurst() {
        for (int i = 0; i < BURST; i++) {
            sent.add(publish());
        }
    }

    private long publishUntilOneIsStored() {
        return await().ignoreExceptions()
                .until(
                        () -> {
                            CompletableFuture<PublishAck> ack = publish();
                            sent.add(ack);
                            return ack.join();
                        },
                        Objects::nonNull)
                .getSeqno();
    }

    private CompletableFuture<PublishAck> publish() {
        String number = Integer.toString(sent.size());
        return jetStream.to("LOG.entry").messageId(number).payload(number).publishAsync();
    }
}
