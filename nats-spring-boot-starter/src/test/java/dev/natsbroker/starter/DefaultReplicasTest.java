package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.lock.NatsLock;
import dev.natsbroker.spring.lock.NatsLockRegistry;
import dev.natsbroker.spring.topology.DefaultReplicas;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.StreamProvisioning;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsFault;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;

/** What the starter creates in a cluster outlasts one server, unless the application says otherwise. */
@EmbeddedOnly
@SpringBootTest(
        properties = {
            "spring.main.banner-mode=off",
            "nats.connect-timeout=10s",
            "spring.application.name=shop",
            "nats.cache.enabled=true",
            "nats.jetstream.provision-timeout=60s",
            "nats.jetstream.streams.ORDERS.subjects=orders.*",
            "nats.jetstream.streams.SINGLE.replicas=1",
            "nats.jetstream.key-value-buckets.stock.history=2",
            "nats.jetstream.key-value-buckets.single.replicas=1",
            "nats.jetstream.object-store-buckets.files.description=Files"
        })
@EmbeddedNats(servers = 3)
@Tag("full")
class DefaultReplicasTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableCaching
    static class Application {}

    @Autowired
    Connection connection;

    @Autowired
    KeyValueOperations keyValue;

    private StreamConfiguration stream(String name) throws Exception {
        return connection.jetStreamManagement().getStreamInfo(name).getConfiguration();
    }

    private StreamConfiguration provision(Provision provision, StreamConfiguration.Builder declared) {
        return new StreamProvisioning(connection, JetStreamOptions.defaultOptions(), provision)
                .provision(DefaultReplicas.of(declared.build()))
                .getConfiguration();
    }

    @Test
    void shouldReplicateWhatIsDeclaredWithoutReplicas() throws Exception {
        assertThat(stream("ORDERS").getReplicas()).isEqualTo(3);
        assertThat(stream("KV_stock").getReplicas()).isEqualTo(3);
        assertThat(stream("OBJ_files").getReplicas()).isEqualTo(3);
        assertThat(stream("ORDERS").toJson()).doesNotContain("default-replicas");
    }

    @Test
    void shouldKeepANumberThatIsSet() throws Exception {
        assertThat(stream("SINGLE").getReplicas()).isOne();
        assertThat(stream("KV_single").getReplicas()).isOne();
    }

    @Test
    void shouldLeaveTheReplicasOfWhatExists() throws Exception {
        // given
        StreamConfiguration.Builder old =
                StreamConfiguration.builder().name("OLD").subjects("old");
        connection.jetStreamManagement().addStream(old.build());

        // then
        assertThat(provision(Provision.VALIDATE, old).getReplicas()).isOne();
        StreamConfiguration updated = provision(Provision.UPDATE, old.description("Changed"));
        assertThat(updated.getDescription()).isEqualTo("Changed");
        assertThat(updated.getReplicas()).isOne();
        assertThat(updated.toJson()).doesNotContain("default-replicas");

        // when
        keyValue.createWithDefaultReplicas(
                KeyValueConfiguration.builder("single").build());

        // then
        assertThat(stream("KV_single").getReplicas()).isOne();
    }

    @Test
    void shouldReplicateTheBucketOfLocks(@Autowired NatsLockRegistry locks) throws Exception {
        try (NatsLock.Held held = locks.obtain("invoices").acquire(Duration.ofSeconds(60))) {
            assertThat(held).isNotNull();
        }

        assertThat(stream("KV_locks").getReplicas()).isEqualTo(3);
    }

    @Test
    void shouldKeepACacheWithoutOneServer(@Autowired CacheManager caches, NatsFaults faults) {
        // given
        caches.getCache("prices").put("tea", "3");

        // when
        NatsFault away = faults.stopServer(faults.leaderOf("KV_cache"));

        // then
        try (away) {
            await().ignoreExceptionsInstanceOf(NatsException.class)
                    .until(() -> caches.getCache("prices").get("tea", String.class), "3"::equals);
        }
    }
}
