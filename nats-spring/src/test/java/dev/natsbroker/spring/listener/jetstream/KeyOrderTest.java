package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerWatch;
import dev.natsbroker.spring.listener.jetstream.consumer.KeyOrder;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.ConsumerConfiguration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyOrderTest {
    private static final String PARALLEL_KEYS = "broker.in_force.parallel_keys";

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private ConsumerSettings.Builder consumer() {
        return fixture.consumerSettings().filterSubjects(fixture.subject("*"));
    }

    private void provision(ConsumerSettings.Builder consumer) {
        fixture.container(nats.connectionFactory(), consumer, fixture.settings(), (message, ack) -> {})
                .provision();
    }

    @ParameterizedTest
    @CsvSource({
        "a.*.*, 3, a.*.*, 2",
        "a.*.x a.*.y, 2, a.*.*, 1",
        "a.* b.*, 2, *.*, 2",
        "a.*.x a.*.y.z, 2, a.*.>, 1",
        "a.*.x b.*.>, 2, *.*.>, 2"
    })
    void shouldCoverAllSubjectsByOneRule(String subjects, int position, String filter, int wildcard) {
        assertThat(KeyOrder.of(List.of(subjects.split(" ")), position)).isEqualTo(new KeyOrder(filter, wildcard));
    }

    @ParameterizedTest
    @CsvSource({"a.*, 0", "a.*, 1", "a.*, 3", "a.>, 2", "a.* a.*.x, 2"})
    void shouldRejectATokenThatIsNoKey(String subjects, int position) {
        assertThatThrownBy(() -> KeyOrder.of(List.of(subjects.split(" ")), position))
                .hasMessageContaining("cannot be ordered by token " + position);
    }

    @Test
    void shouldNeedAcknowledgements() {
        assertThatThrownBy(() -> provision(consumer().orderByToken(2).mode(DeliveryMode.ORDERED)))
                .hasMessageContaining("needs acknowledgements");
    }

    private ConsumerConfiguration update(ConsumerSettings.Builder consumer) throws Exception {
        provision(consumer.provision(Provision.UPDATE));
        provision(consumer.provision(Provision.VALIDATE));
        return fixture.consumerInfo().getConsumerConfiguration();
    }

    @Test
    void shouldOrderAnExistingConsumerByMessageKeysOnlyAfterAnUpdate() throws Exception {
        fixture.createStream();
        provision(consumer().orderByToken(2));

        assertThatThrownBy(() -> provision(consumer().orderByKey(true))).hasMessageContaining("for orderBy) is 1000");
        assertThatThrownBy(() -> provision(consumer().orderByKey(true).provision(Provision.NONE)))
                .hasMessageContaining("does not order its messages by key");
        assertThat(update(consumer().orderByKey(true)).getMetadata()).containsEntry(PARALLEL_KEYS, "1000");
        assertThatThrownBy(() -> provision(consumer().orderByKey(true).maxAckPending(70)))
                .hasMessageContaining("broker.parallel_keys is 1000");
        assertThat(update(consumer().orderByKey(true).maxAckPending(70)).getMetadata())
                .containsEntry(PARALLEL_KEYS, "70");
        assertThat(update(consumer().orderByToken(2)).getMaxAckPending()).isEqualTo(70);
    }

    @Test
    @Tag("full")
    void shouldStopWhenItsConsumerLosesTheOrder() throws Exception {
        // given
        ManualScheduler clock = new ManualScheduler();
        NatsConnectionFactory connections = nats.connectionFactory(clock);
        fixture.createStream();
        JetStreamListenerContainer listener =
                fixture.container(connections, consumer().orderByKey(true), fixture.settings(), (message, ack) -> {});
        listener.start();

        // when
        provision(consumer().maxAckPending(10).provision(Provision.OVERWRITE));
        clock.advance(ConsumerWatch.INTERVAL);

        // then
        await().until(() ->
                log.lines().stream().anyMatch(line -> line.contains("cannot consume") && line.contains("orderBy")));
    }

    @Test
    void shouldNotTakeParallelKeysForTheOrderOfAllMessages() throws Exception {
        fixture.createStream();
        provision(consumer().orderByKey(true));

        assertThatThrownBy(() -> provision(consumer().maxAckPending(1)))
                .hasMessageContaining("broker.parallel_keys is 1000");
        assertThat(update(consumer().maxAckPending(1)).getMetadata()).doesNotContainKey(PARALLEL_KEYS);
    }

    @Test
    void shouldRejectAnUnorderedConsumerUntilItIsUpdated() throws Exception {
        fixture.createStream();
        provision(consumer());

        assertThatThrownBy(() -> provision(consumer().orderByToken(2)))
                .hasMessageContaining("broker.max_ack_pending_per_subject is not set");
        assertThatThrownBy(() -> provision(consumer().orderByToken(2).provision(Provision.NONE)))
                .hasMessageContaining("is not in force");
        provision(consumer().orderByToken(2).provision(Provision.UPDATE));
        provision(consumer().orderByToken(2).provision(Provision.VALIDATE));
    }
}
