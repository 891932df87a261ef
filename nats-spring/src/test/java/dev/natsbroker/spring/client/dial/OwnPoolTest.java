package dev.natsbroker.spring.client.dial;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Options;
import io.nats.client.ServerPool;
import io.nats.client.impl.NatsServerPool;
import io.nats.client.support.NatsUri;
import java.net.URISyntaxException;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnPoolTest {
    @Test
    void shouldLetASubclassOfThePoolOfJnatsFilterAnnouncedServers() throws URISyntaxException {
        ServerPool filtering = new NatsServerPool() {
            @Override
            public boolean acceptDiscoveredUrls(List<String> announced) {
                return super.acceptDiscoveredUrls(
                        announced.stream().filter(url -> url.startsWith("near")).toList());
            }
        };
        Options options = Dialer.prepare(Options.builder()
                        .server("nats://first.test:4222")
                        .serverPool(filtering)
                        .build())
                .build();
        ServerPool pool = options.getServerPool();
        pool.initialize(options);

        pool.acceptDiscoveredUrls(List.of("near.test:4222", "far.test:4222"), new NatsUri("nats://first.test:4222"));

        assertThat(pool.getServerList()).containsExactlyInAnyOrder("nats://first.test:4222", "nats://near.test:4222");
    }
}
