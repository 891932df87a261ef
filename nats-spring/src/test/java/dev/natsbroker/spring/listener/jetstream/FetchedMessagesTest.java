package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterPublisher;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What listeners do with messages, for those that somebody has fetched. */
class FetchedMessagesTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @BeforeEach
    void createConsumer() throws Exception {
        fixture.createStream().publishNumbers(1);
        fixture.management()
                .createConsumer(
                        fixture.stream(),
                        ConsumerConfiguration.builder()
                                .durable(fixture.consumer())
                                .build());
    }

    private Message fetch() throws Exception {
        return fixture.connection()
                .getConsumerContext(fixture.stream(), fixture.consumer())
                .next(LIMIT);
    }

    @Test
    void shouldSettleOnce() throws Exception {
        // given
        Ack ack = Delivery.ofFetched(fetch(), LIMIT);

        // when
        ack.nak();
        ack.ackSync();

        // then
        assertThat(ack.isSettled()).isTrue();
        Message again = fetch();
        assertThat(again.metaData().deliveredCount()).isEqualTo(2);
        Delivery.ofFetched(again, LIMIT).ackSync();
        fixture.awaitAllAcknowledged(1);
    }

    @Test
    void shouldMakeADeadLetter() throws Exception {
        // given
        fixture.createDeadLetterStream();
        DeadLetterPublisher letters =
                new DeadLetterPublisher(fixture.deadLetters(), JetStreamOptions.defaultOptions(), LIMIT);

        // when
        letters.publish(fetch(), new IllegalStateException("never"));

        // then
        assertThat(fixture.storedDeadLetters()).singleElement().satisfies(letter -> {
            assertThat(text(letter)).isEqualTo("0");
            assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_CONSUMER))
                    .isEqualTo(fixture.consumer());
            assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_MESSAGE))
                    .isEqualTo("never");
        });
    }
}
