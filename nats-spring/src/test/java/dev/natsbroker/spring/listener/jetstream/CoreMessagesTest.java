package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import io.nats.client.Subscription;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Any client can publish to the subject on which a listener gets its deliveries. */
@Tag("full")
class CoreMessagesTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @ParameterizedTest
    @EnumSource(DeliveryMode.class)
    void shouldGoOnAfterAMessageThatIsNoDelivery(DeliveryMode mode) throws Exception {
        // given
        fixture.createStream();
        Subscription pulls = fixture.connection().subscribe("$JS.API.CONSUMER.MSG.NEXT." + fixture.stream() + ".*");
        fixture.connection().flush(LIMIT);
        List<Long> handled = new CopyOnWriteArrayList<>();
        fixture.start(
                fixture.consumerSettings().mode(mode),
                fixture.settings(),
                (message, ack) -> handled.add(message.metaData().streamSequence()));
        fixture.publish("order", "first");
        await().until(() -> !handled.isEmpty());
        String deliveries = mode == DeliveryMode.PUSH
                ? fixture.consumerInfo().getConsumerConfiguration().getDeliverSubject()
                : pulls.nextMessage(LIMIT).getReplyTo();

        // when
        fixture.connection().publish(deliveries, bytes("not stored"));
        fixture.publish("order", "second");

        // then
        await().untilAsserted(() -> assertThat(handled).containsExactly(1L, 2L));
    }
}
