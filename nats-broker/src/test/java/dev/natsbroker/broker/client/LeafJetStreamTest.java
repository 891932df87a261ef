package dev.natsbroker.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.api.External;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.Mirror;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A hub and a server at its edge, each with JetStream: one reaches the other's by its domain. */
@SuppressWarnings("try") // Connection.close() declares InterruptedException
@Tag("full")
class LeafJetStreamTest {
    @TempDir
    private Path folder;

    private NatsBroker hub;
    private NatsBroker edge;

    private NatsBroker start(String name, String conf) {
        String text = """
                server_name: %s
                listen: "127.0.0.1:-1"
                jetstream { domain: %s, store_dir: '%s' }
                %s
                """.formatted(name, name, folder.resolve(name), conf);
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.defaults())
                .options();
        return NatsBroker.builder().options(options).start();
    }

    @BeforeEach
    void startBoth() {
        hub = start("hub", "leafnodes { listen: \"127.0.0.1:-1\" }");
        edge = start("edge", "leafnodes { remotes: [ { url: \"" + hub.leafNodeUri() + "\" } ] }");
        Await.until(
                "the connection of both",
                () -> Objects.requireNonNull(edge.view().servers()).leafNodes(true).stream()
                        .flatMap(leaf -> leaf.connection().subscriptions().stream())
                        .anyMatch(subscription -> subscription.subject().startsWith("$JS.hub.API.")));
    }

    @AfterEach
    void stopBoth() {
        edge.stop();
        hub.stop();
    }

    @Test
    void shouldReadABucketOfTheHubAtTheEdge() throws Exception {
        try (Connection there = Brokers.connect(hub);
                Connection here = Brokers.connect(edge)) {
            there.keyValueManagement()
                    .create(KeyValueConfiguration.builder()
                            .name("settings")
                            .storageType(StorageType.Memory)
                            .build());
            there.keyValue("settings").put("color", "blue");

            KeyValue bucket = here.keyValue(
                    "settings",
                    KeyValueOptions.builder()
                            .jetStreamOptions(
                                    JetStreamOptions.builder().domain("hub").build())
                            .build());
            assertThat(bucket.get("color").getValueAsString()).isEqualTo("blue");
            bucket.put("color", "red");

            assertThat(there.keyValue("settings").get("color").getValueAsString())
                    .isEqualTo("red");
        }
    }

    @Test
    void shouldMirrorAStreamOfTheEdgeInTheHub() throws Exception {
        try (Connection there = Brokers.connect(hub);
                Connection here = Brokers.connect(edge)) {
            here.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("READINGS")
                            .subjects("reading.>")
                            .storageType(StorageType.Memory)
                            .build());
            here.jetStream().publish("reading.1", "21".getBytes(UTF_8));
            there.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("COPY")
                            .storageType(StorageType.Memory)
                            .mirror(Mirror.builder()
                                    .sourceName("READINGS")
                                    .external(External.builder()
                                            .api("$JS.edge.API")
                                            .build())
                                    .build())
                            .build());
            here.jetStream().publish("reading.2", "22".getBytes(UTF_8));

            Await.until("both messages in the hub", () -> messages(there) == 2);
            assertThat(there.jetStreamManagement().getMessage("COPY", 2).getSubject())
                    .isEqualTo("reading.2");
        }
    }

    private static long messages(Connection connection) {
        try {
            return connection
                    .jetStreamManagement()
                    .getStreamInfo("COPY")
                    .getStreamState()
                    .getMsgCount();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldKeepTheStreamsOfBothApart() throws Exception {
        try (Connection there = Brokers.connect(hub);
                Connection here = Brokers.connect(edge)) {
            here.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("OWN")
                            .subjects("own")
                            .storageType(StorageType.Memory)
                            .build());

            assertThat(there.jetStreamManagement().getStreamNames()).isEmpty();
            assertThat(here.jetStreamManagement().getStreamNames()).containsExactly("OWN");
            assertThat(here.jetStreamManagement(JetStreamOptions.builder()
                                    .domain("hub")
                                    .requestTimeout(Duration.ofSeconds(5))
                                    .build())
                            .getStreamNames())
                    .isEmpty();
        }
    }

    @Test
    void shouldRejectADeadLetterSubjectFromAClientOfALeafNode() throws Exception {
        try (Connection here = Brokers.connect(edge)) {
            String config = "{'name':'S','metadata':{'broker.dead_letter':'dead'}}";

            JsonNode response = Await.success(
                    () -> "the hub responds",
                    () -> new ExtensionClient(here).ask("$JS.hub.API.STREAM.CREATE.S", config));

            assertThat(ExtensionClient.errorOf(response)).contains("needs the permission to publish");
        }
    }

    @Test
    void shouldTakeARedriveOrListRequestInOneDomainOnly() throws Exception {
        try (Connection there = Brokers.connect(hub);
                Connection here = Brokers.connect(edge)) {
            new ExtensionClient(there).stream("CREATE", "DEAD", "");
            ExtensionClient client = new ExtensionClient(here);

            JsonNode local = client.ask("$BROKER.API.REDRIVE.START.DEAD", "");
            JsonNode ofHub = Await.success(
                    () -> "the hub responds", () -> client.ask("$BROKER.hub.API.REDRIVE.STATUS.DEAD", ""));

            assertThat(ExtensionClient.errorOf(local)).isEqualTo("stream not found");
            assertThat(ExtensionClient.errorOf(ofHub)).contains("none was started");
            assertThat(client.ask("$JS.hub.API.STREAM.SUBJECTS.DEAD", "").has("tokens"))
                    .isTrue();
        }
    }
}
