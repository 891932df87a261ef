package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.ClusterClient.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reload of all servers takes JetStream away from an account, or removes the account; another one brings it back. */
@Tag("full")
class AccountWithoutJetStreamTest {
    private static final List<String> STREAMS = List.of("one", "three", "memory");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopTheStreamsAndGoOnWithThem(boolean isRemoved, @TempDir Path folder) {
        try (ReplicatedCluster cluster = ReplicatedCluster.of(folder, 3)) {
            // given
            ClusterClient client = cluster.connect("S1");
            client.create("one", 1, "'allow_direct':true");
            client.create("three", 3, "'allow_direct':true");
            client.create("memory", 1, "'storage':'memory'");
            for (String stream : STREAMS) {
                client.consumer(stream, "c");
                client.publish(stream, 1, 3);
                client.consumeUpTo(stream, "c", 2);
            }
            ClusterClient other = cluster.connect("S1", "small");
            other.create("other", 3, "");

            // when
            Map<String, BrokerOptions> before = new HashMap<>();
            for (String name : cluster.names()) {
                NatsBroker server = cluster.server(name);
                before.put(name, server.options());
                server.reload(without(server.options(), isRemoved));
            }

            // then
            if (!isRemoved) {
                for (String stream : STREAMS) {
                    cluster.await("the end of " + stream, () -> hasNoResponders(client, stream + ".x"));
                    cluster.await(
                            "the end of direct gets", () -> hasNoResponders(client, "$JS.API.DIRECT.GET." + stream));
                }
            }
            other.publish("other", 1, 3);
            cluster.awaitHealthy();

            before.forEach((name, options) -> cluster.server(name).reload(options));
            ClusterClient again = cluster.connect("S2");
            for (String stream : STREAMS) {
                again.publish(stream, 4, 5);
                assertThat(again.contents(stream)).isEqualTo(texts(1, 5));
                assertThat(again.consumeUpTo(stream, "c", 5)).containsExactlyInAnyOrderElementsOf(texts(3, 5));
            }
        }
    }

    private static BrokerOptions without(BrokerOptions options, boolean isRemoved) {
        Map<String, AccountOptions> accounts = new HashMap<>(options.accounts());
        accounts.computeIfPresent("APP", (name, account) -> isRemoved ? null : account.withJetStream(null));
        return options.toBuilder().accounts(accounts).build();
    }

    /** Sends the id of a stored message, so that a stream which still runs stores nothing. */
    private static boolean hasNoResponders(ClusterClient client, String subject) throws InterruptedException {
        Subscription inbox = client.connection().subscribe(client.connection().createInbox());
        client.connection()
                .publish(subject, inbox.getSubject(), new Headers().add("Nats-Msg-Id", "message-1"), new byte[0]);
        Message answer = inbox.nextMessage(Duration.ofSeconds(1));
        return answer != null && answer.isStatusMessage() && answer.getStatus().getCode() == 503;
    }
}
