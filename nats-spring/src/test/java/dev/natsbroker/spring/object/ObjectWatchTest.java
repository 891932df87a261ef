package dev.natsbroker.spring.object;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.ObjectStoreWatchOption;
import io.nats.client.api.StorageType;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ObjectWatchTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final List<String> all = new CopyOnWriteArrayList<>();
    private final List<String> updates = new CopyOnWriteArrayList<>();

    private static String text(ObjectInfo info) {
        return info.getObjectName() + (info.isDeleted() ? " deleted" : "");
    }

    private static ObjectBucket bucket(String name) {
        ObjectStoreTemplate template = new ObjectStoreTemplate(nats.connectionFactory());
        template.createOrUpdate(ObjectStoreConfiguration.builder(name)
                .storageType(StorageType.File)
                .build());
        return template.bucket(name);
    }

    @Test
    void shouldGoOnBehindTheLastChangeAfterTheServerWasAway() throws Exception {
        // given
        ObjectBucket files = bucket("resumed");
        files.put("a", new byte[3]);
        try (ObjectWatch one = files.watch(info -> all.add(text(info)));
                ObjectWatch two = files.watch(
                        info -> updates.add(text(info)),
                        ObjectStoreWatchOption.UPDATES_ONLY,
                        ObjectStoreWatchOption.IGNORE_DELETE)) {
            await().until(() -> all.contains("a"));

            // when
            nats.stop();
            nats.restart();
            ObjectBucket other = new ObjectStoreTemplate(nats.connectionFactory()).bucket("resumed");
            other.put("b", new byte[3]);
            other.delete("a");
            other.put("c", new byte[3]);

            // then
            await().untilAsserted(() -> assertThat(all).containsExactly("a", "b", "a deleted", "c"));
            await().untilAsserted(() -> assertThat(updates).containsExactly("b", "c"));
            assertThat(List.of(one, two)).hasSize(2);
        }
    }

    @Test
    void shouldGoOnOnAnotherConnection() throws Exception {
        // given
        ObjectBucket files = bucket("moved");
        DefaultNatsConnectionFactory factory =
                new DefaultNatsConnectionFactory("other", nats::options, BrokerFixture.SETTINGS);
        try (ObjectWatch watch =
                new ObjectStoreTemplate(factory).bucket("moved").watch(info -> all.add(text(info)))) {
            files.put("a", new byte[3]);
            await().until(() -> all.contains("a"));

            // when
            factory.stop();
            files.put("b", new byte[3]);
            factory.start();

            // then
            await().untilAsserted(() -> assertThat(all).containsExactly("a", "b"));
            assertThat(watch).isNotNull();
        } finally {
            factory.destroy();
        }
    }

    @Test
    void shouldWatchAStoreThatWasCreatedAgainFromItsBeginning() throws Exception {
        // given
        bucket("replaced").put("old", new byte[3]);
        DefaultNatsConnectionFactory factory =
                new DefaultNatsConnectionFactory("other", nats::options, BrokerFixture.SETTINGS);
        try (ObjectWatch watch =
                new ObjectStoreTemplate(factory).bucket("replaced").watch(info -> all.add(text(info)))) {
            await().until(() -> all.contains("old"));

            // when
            factory.stop();
            nats.client().objectStoreManagement().delete("replaced");
            ObjectBucket replaced = bucket("replaced");
            replaced.put("a", new byte[3]);
            replaced.put("b", new byte[3]);
            factory.start();

            // then
            await().untilAsserted(() -> assertThat(all).containsExactly("old", "a", "b"));
            assertThat(watch).isNotNull();
        } finally {
            factory.destroy();
        }
    }
}
