package dev.natsbroker.spring.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** An application's updates keep the findings silenced that an operator has silenced. */
class KeptSilencesTest {

    private static final String SILENCE = "broker.silence.stream_limit";

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static void checkKept(String stream, Consumer<Map<String, String>> declare) throws Exception {
        JetStreamManagement streams = nats.client().jetStreamManagement();
        declare.accept(Map.of("version", "1"));
        streams.updateStream(
                StreamConfiguration.builder(streams.getStreamInfo(stream).getConfiguration())
                        .metadata(Map.of(SILENCE, "intended"))
                        .build());

        declare.accept(Map.of("version", "2"));

        assertThat(streams.getStreamInfo(stream).getConfiguration().getMetadata())
                .containsEntry(SILENCE, "intended")
                .containsEntry("version", "2");
    }

    @Test
    void shouldKeepThemInADeclaredStream() throws Exception {
        var streams = new StreamProvisioning(nats.client(), JetStreamOptions.defaultOptions(), Provision.UPDATE);

        checkKept(
                "S",
                metadata -> streams.provision(StreamConfiguration.builder()
                        .name("S")
                        .metadata(metadata)
                        .build()));
    }

    @Test
    void shouldKeepThemInABucket() throws Exception {
        var buckets = new KeyValueTemplate(
                nats.connectionFactory(), new PayloadConverters(new JacksonConverter(JsonMapper.shared())));

        checkKept(
                "KV_b",
                metadata -> buckets.createOrUpdate(
                        KeyValueConfiguration.builder("b").metadata(metadata).build()));
    }

    @Test
    void shouldKeepThemInAnObjectStore() throws Exception {
        var stores = new ObjectStoreTemplate(nats.connectionFactory());

        checkKept(
                "OBJ_o",
                metadata -> stores.createOrUpdate(
                        ObjectStoreConfiguration.builder("o").metadata(metadata).build()));
    }
}
