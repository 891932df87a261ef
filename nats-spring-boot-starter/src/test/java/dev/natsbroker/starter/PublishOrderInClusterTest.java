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
    void shouldStoreAllInOrderThroughAStepDownAndAKilledLeader(NatsFaults faults) {
        // when
        publishBurst();
        jetStream.execute(connection -> {
            connection.publish("$JS.API.STREAM.LEADER.STEPDOWN.LOG", connection.createInbox(), null);
            return true;
        });
        publishBurst();
        sent.forEach(CompletableFuture::join);
        int leader = faults.leaderOf("LOG");
        publishBurst();
        faults.killServer(leader);
        publishBurst();

        // then
        assertStoredAsCalled();
    }

    private void publishBurst() {
        for (int i = 0; i < BURST; i++) {
            sent.add(jetStream.publishAsync("LOG.entry", Integer.toString(sent.size())));
        }
    }

    private void assertStoredAsCalled() {
        assertThat(sent).noneMatch(ack -> ack.join().isDuplicate());
        SortedMap<Long, String> stored = await().ignoreExceptionsInstanceOf(NatsException.class)
                .until(() -> StoredMessages.of(jetStream, "LOG", sent.size()), Objects::nonNull);
        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i).join().getSeqno()).isEqualTo(i + 1);
            assertThat(stored.get(i + 1L)).isEqualTo(Integer.toString(i));
        }
    }
}
