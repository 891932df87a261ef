package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The listeners' tests again, with the domain and the account in the subjects of acknowledgements and flow control, as from nats-server 2.16. */
@Tag("full")
@Tag(BrokerFixture.ACK_V2)
class AckV2Test {
    @Nested
    class WithAckAll extends AckAllTest {}

    @Nested
    class WithAttempts extends AttemptsTest {}

    @Nested
    class WithFailedMessageOperations extends FailedMessageOperationsTest {}

    @Nested
    class WithFetchedMessages extends FetchedMessagesTest {}

    @Nested
    class WithFailure extends JetStreamFailureTest {}

    @Nested
    class WithListenerContainer extends JetStreamListenerContainerTest {}

    @Nested
    class WithKeyOrder extends KeyOrderTest {}

    @Nested
    class WithOrderedListener extends OrderedListenerTest {}

    @Nested
    class WithPacks extends PacksTest {
        @Test
        void shouldHaveTheFlag() {
            assertThat(nats.broker().view().options().identity().featureFlagsInForce())
                    .containsEntry(BrokerFixture.ACK_V2, true);
        }
    }

    @Nested
    class WithPartitionedListener extends PartitionedListenerTest {}

    @Nested
    class WithRedeliveryTimers extends RedeliveryTimersTest {}

    @Nested
    class WithServerDeadLetters extends ServerDeadLettersTest {}
}
