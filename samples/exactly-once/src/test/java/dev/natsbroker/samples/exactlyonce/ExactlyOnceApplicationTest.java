package dev.natsbroker.samples.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsFault;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.PublishAck;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(properties = {"ledger.ack-wait=1s", "ledger.confirm-timeout=200ms"})
@EmbeddedNats
@Tag("full")
class ExactlyOnceApplicationTest {
    /** Catches a hang, and leaves a busy machine all the time that it needs. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Autowired
    Till till;

    @Autowired
    JetStreamOperations jetStream;

    @Autowired
    NatsAssertions nats;

    @Autowired
    NatsFaults faults;

    @BeforeEach
    void forgetWhatWasPublished() {
        nats.forgetPublished();
    }

    @Test
    void shouldStoreAPaymentOnceThoughItsConfirmationGetsLost() {
        PublishAck ack;
        try (NatsFault fault = faults.losePublishAcks("PAYMENTS", 1)) {
            ack = till.publish(payment("confirmation-lost"));
            assertThat(fault.hits()).isOne();
        }

        nats.published("payments.received").awaitAtLeast(2, LIMIT); // more if a confirmation is late
        assertThat(ack.isDuplicate()).isTrue();
        assertThat(bookings()).extracting(Booking::paymentId).containsExactly("confirmation-lost");
    }

    /** The listener asks for a confirmation three times; then the payment comes again, and is booked again. */
    @Test
    void shouldKeepOneBookingThoughItsPaymentComesTwice() {
        try (NatsFault fault = faults.loseAcks("PAYMENTS", "ledger", 3)) {
            till.publish(payment("acknowledgements-lost"));
            awaitLedger();
            nats.published("bookings.made").awaitAtLeast(2, LIMIT);
            assertThat(fault.hits()).isEqualTo(3);
        }

        assertThat(bookings()).extracting(Booking::paymentId).containsExactly("acknowledgements-lost");
    }

    private static Payment payment(String id) {
        return new Payment(id, "account-1", BigDecimal.ONE);
    }

    /** Waits until every payment is booked and acknowledged, so that no further booking can come. */
    private void awaitLedger() {
        await().atMost(LIMIT).until(() -> {
            ConsumerInfo ledger = jetStream.execute(
                    connection -> connection.jetStreamManagement().getConsumerInfo("PAYMENTS", "ledger"));
            return ledger.getNumPending() == 0 && ledger.getNumAckPending() == 0;
        });
    }

    /** The bookings that are in the stream and have not been read. */
    private List<Booking> bookings() {
        awaitLedger();
        return jetStream.fetch("BOOKINGS", "report", 10, Duration.ZERO, Booking.class).stream()
                .map(message -> {
                    message.ack();
                    return message.getPayload();
                })
                .toList();
    }
}
