package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.nextMessage;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.test.EmbeddedNats;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.provisioning.ProvisioningException;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.Message;

@EmbeddedNats
@Tag("full")
class OrderByKeyTest {
    private final ExtendedConsumerProperties<NatsConsumerProperties> properties = BinderFixture.consumer();
    private BinderFixture fixture;

    @BeforeEach
    void open(NatsBroker broker) {
        fixture = new BinderFixture(broker);
        properties.getExtension().setOrderBy("cart");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void shouldDeliverTheNextMessageOfAKeyOnlyAfterTheAcknowledgement() {
        // given
        properties.getExtension().setAckMode(AckMode.MANUAL);
        QueueChannel input = fixture.receive("carts.{cart}.*", "workers", properties);

        // when
        fixture.jetStream().publish("carts.ann.added", "ann added");
        fixture.jetStream().publish("carts.ann.paid", "ann paid");
        fixture.jetStream().publish("carts.bob.added", "bob added");

        // then
        Message<?> first = nextMessage(input);
        assertThat(text(first)).isEqualTo("ann added");
        assertThat(next(input)).isEqualTo("bob added");
        first.getHeaders().get(NatsHeaders.ACK, Ack.class).ack();
        assertThat(next(input)).isEqualTo("ann paid");
    }

    @Test
    void shouldOrderByTheKeyOfTheSender() {
        // given
        properties.getExtension().setOrderBy("key");
        properties.getExtension().setAckMode(AckMode.MANUAL);
        QueueChannel input = fixture.receive("tills", "workers", properties);

        // when
        fixture.jetStream().to("tills").key("ann").payload("ann added").publish();
        fixture.jetStream().to("tills").key("ann").payload("ann paid").publish();
        fixture.jetStream().to("tills").key("bob").payload("bob added").publish();

        // then
        Message<?> first = nextMessage(input);
        assertThat(next(input)).isEqualTo("bob added");
        first.getHeaders().get(NatsHeaders.ACK, Ack.class).ack();
        assertThat(next(input)).isEqualTo("ann paid");
    }

    @Test
    void shouldRefuseADestinationWithoutThePlaceholder() {
        assertThatThrownBy(() -> fixture.receive("baskets.*", "workers", properties))
                .isInstanceOf(ProvisioningException.class)
                .hasMessageContaining("needs the placeholder {cart}");
    }

    @Test
    void shouldRefuseCoreNats() {
        properties.getExtension().setCore(true);

        assertThatThrownBy(() -> fixture.receive("baskets.{cart}", "workers", properties))
                .isInstanceOf(ProvisioningException.class)
                .hasMessageContaining("order-by, which core NATS cannot do");
    }
}
