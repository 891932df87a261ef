package dev.natsbroker.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.JetStreamSubscription;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers of a cluster, of which the first one has JetStream, used by clients of the second one. */
@SuppressWarnings("try") // Connection.close() declares InterruptedException
@Tag("full")
class ClusterJetStreamTest {

    @TempDir
    private Path folder;

    private NatsBroker first;
    private NatsBroker second;

    private static NatsBroker start(String name, String routes, String conf) {
        String text = """
                server_name: %s
                listen: "127.0.0.1:-1"
                cluster { name: C1, listen: "127.0.0.1:-1", routes: [%s] }
                %s
                """.formatted(name, routes, conf);
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.defaults())
                .options();
        return NatsBroker.builder().options(options).start();
    }

    @BeforeEach
    void startBoth() {
        first = start("S1", "", "jetstream { store_dir: '" + folder + "' }");
        second = start("S2", "\"" + first.clusterUri() + "\"", "");
        Await.until(
                "the connection of both",
                () -> Objects.requireNonNull(second.view().servers()).routes(true).stream()
                        .flatMap(route -> route.connection().subscriptions().stream())
                        .anyMatch(subscription -> subscription.subject().equals("$JS.API.STREAM.>")));
        Await.until(
                "a meta leader",
                () -> JetStreamProblems.describe(
                                Objects.requireNonNull(first.view().jetStream()))
                        .isEmpty());
    }

    @AfterEach
    void stopBoth() {
        second.stop();
        first.stop();
    }

    @Test
    void shouldPublishAndConsumeOnAnotherServer() throws Exception {
        try (Connection connection = Brokers.connect(second)) {
            connection
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("ORDERS")
                            .subjects("order.*")
                            .storageType(StorageType.Memory)
                            .build());
            for (int i = 1; i <= 3; i++) {
                assertThat(connection
                                .jetStream()
                                .publish("order." + i, ("nr " + i).getBytes(UTF_8))
                                .getSeqno())
                        .isEqualTo(i);
            }

            JetStreamSubscription pull = connection
                    .jetStream()
                    .subscribe(
                            "order.*",
                            PullSubscribeOptions.builder().durable("PULL").build());
            List<Message> messages = pull.fetch(3, Await.LIMIT);
            assertThat(messages).extracting(Message::getSubject).containsExactly("order.1", "order.2", "order.3");
            for (Message message : messages) {
                message.ackSync(Await.LIMIT);
            }
            assertThat(pull.getConsumerInfo().getNumAckPending()).isZero();

            JetStreamSubscription push = connection
                    .jetStream()
                    .subscribe(
                            "order.*",
                            PushSubscribeOptions.builder().durable("PUSH").build());
            Message pushed = push.nextMessage(Await.LIMIT);
            assertThat(pushed.getSubject()).isEqualTo("order.1");
            assertThat(pushed.metaData().streamSequence()).isEqualTo(1);
        }
    }

    @Test
    void shouldWatchABucketOfAnotherServer() throws Exception {
        try (Connection there = Brokers.connect(first);
                Connection here = Brokers.connect(second)) {
            here.keyValueManagement()
                    .create(KeyValueConfiguration.builder()
                            .name("settings")
                            .storageType(StorageType.Memory)
                            .build());
            KeyValue bucket = here.keyValue("settings");
            bucket.put("color", "blue");

            assertThat(there.keyValue("settings").get("color").getValueAsString())
                    .isEqualTo("blue");
            there.keyValue("settings").put("color", "red");
            assertThat(bucket.get("color").getValueAsString()).isEqualTo("red");
        }
    }
}
