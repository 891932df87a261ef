package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.spring.Wait;
import io.nats.client.Connection;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.integration.channel.QueueChannel;

/** The binder uses the JetStream domain of its connection. */
@Tag("full")
class DomainTest {
    private static NatsBroker start(String conf) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf + "\n", base)
                .options());
    }

    @Test
    void shouldBindToTheHubThroughALeafNode(@TempDir Path store) {
        String jetStream = "jetstream { store_dir: \"%s\", domain: hub }\n".formatted(store);
        try (NatsBroker hub = start(jetStream + "leafnodes { host: 127.0.0.1, port: -1 }");
                NatsBroker leaf = start("leafnodes { remotes: [{url: \"%s\"}] }".formatted(hub.leafNodeUri()));
                BinderFixture fixture = new BinderFixture(leaf, "nats.jetstream.domain=hub")) {
            // given
            Connection connection = fixture.bean(Connection.class);
            await().until(() -> connection.request("$JS.hub.API.INFO", null, Wait.BRIEF) != null);
            QueueChannel input = fixture.receive("orders", "billing");

            // when
            fixture.send("orders").send(message("first"));

            // then
            assertThat(next(input)).isEqualTo("first");
        }
    }
}
