package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.ReservedPort;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.topology.DefaultReplicas;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.Topology;
import dev.natsbroker.spring.topology.TopologyProvisioner;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application starts together with its cluster, and is faster than the third server. */
@EmbeddedOnly
@Tag("full")
class LateThirdServerTest {
    private final List<NatsBroker> servers = new ArrayList<>();
    private final List<DefaultNatsConnectionFactory> instances = new ArrayList<>();
    private final ManualScheduler time = new ManualScheduler();

    @TempDir
    Path stores;

    private void startServer(int port, int otherPort) {
        String name = "n" + servers.size();
        BrokerOptions options = BrokerOptions.builder()
                .serverName(name)
                .host("127.0.0.1")
                .port(0)
                .cluster(cluster -> cluster.name("late")
                        .host("127.0.0.1")
                        .port(port)
                        .routes(List.of(ServerUrl.parse("nats://127.0.0.1:" + otherPort))))
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(stores.resolve(name)))
                .build();
        servers.add(NatsBroker.builder()
                .electionTimeout(Duration.ofSeconds(1))
                .options(options)
                .start());
    }

    private DefaultNatsConnectionFactory startInstance(StreamConfiguration declared, Provision provision) {
        var instance = new DefaultNatsConnectionFactory(
                "default",
                () -> Options.builder()
                        .server(servers.get(0).clientUri().toString())
                        .connectionTimeout(LIMIT)
                        .build(),
                BrokerFixture.SETTINGS);
        instance.setScheduler(time);
        instances.add(instance);
        new TopologyProvisioner(instance, Topology.of(List.of(declared), List.of(), List.of()), provision, LIMIT)
                .start();
        return instance;
    }

    private static StreamConfiguration stream(String name) {
        return StreamConfiguration.builder().name(name).build();
    }

    private int replicasOf(String stream) throws Exception {
        return instances
                .get(0)
                .getConnection()
                .jetStreamManagement()
                .getStreamInfo(stream)
                .getConfiguration()
                .getReplicas();
    }

    @Test
    void shouldAddTheReplicasWhileItRunsOrAtItsNextStart() throws Exception {
        // given
        try (ReservedPort first = new ReservedPort();
                ReservedPort second = new ReservedPort()) {
            startServer(first.number(), second.number());
            startServer(second.number(), first.number());
            startInstance(DefaultReplicas.of(stream("RUNNING")), Provision.CREATE);
            startInstance(DefaultReplicas.of(stream("STOPPED")), Provision.CREATE)
                    .stop();
            startInstance(DefaultReplicas.of(stream("STOPPED")), Provision.CREATE)
                    .stop();
            assertThat(replicasOf("STOPPED")).isOne();

            // when
            startServer(-1, first.number());
        }

        // then
        await().ignoreExceptions().pollInterval(Duration.ofMillis(250)).until(() -> {
            time.advance(Duration.ofMinutes(1));
            return replicasOf("RUNNING") == 3;
        });
        startInstance(DefaultReplicas.of(stream("STOPPED")), Provision.CREATE);
        await().ignoreExceptions().until(() -> replicasOf("STOPPED") == 3);

        // and a release that declares one replica takes none away
        startInstance(stream("STOPPED"), Provision.UPDATE);
        await().ignoreExceptions().until(() -> replicasOf("STOPPED") == 3);
    }

    @AfterEach
    void stopAll() {
        instances.forEach(DefaultNatsConnectionFactory::stop);
        servers.forEach(NatsBroker::stop);
    }
}
