package dev.natsbroker.samples.exactlyonce;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;

/** Books each payment. */
@Component
class Ledger {
    private static final Logger log = LoggerFactory.getLogger(Ledger.class);

    /**
     * The return value is published with a message id derived from the payment's position in its stream; then the payment is acknowledged with
     * a double ack. If the process dies in between, the payment is redelivered and the booking is published again with the same id, so the
     * bookings stream deduplicates it.
     */
    @JetStreamListener(
            stream = "PAYMENTS",
            consumer = "ledger",
            ackMode = AckMode.CONFIRMED,
            ackWait = "${ledger.ack-wait}",
            confirmTimeout = "${ledger.confirm-timeout}")
    @SendTo("bookings.made")
    Booking book(Payment payment) {
        log.info("Booking payment {}", payment.id());
        return new Booking(payment.id(), payment.account(), payment.amount());
    }
}
