package dev.natsbroker.samples.orderprocessing;

import dev.natsbroker.samples.orderprocessing.Bank.UnknownCustomerException;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.NatsHeaders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;

/** Collects the payment for each order. Failures are retried with an increasing back-off; orders that cannot succeed are dead-lettered. */
@Component
class Payments {
    private static final Logger log = LoggerFactory.getLogger(Payments.class);

    private final Bank bank;

    Payments(Bank bank) {
        this.bank = bank;
    }

    /** The message is acknowledged once the returned order has been stored under its new subject. */
    @JetStreamListener(
            stream = "ORDERS",
            consumer = "payments",
            subjects = "orders.placed",
            maxAttempts = "4",
            retryDelay = "200ms",
            retryMultiplier = "2",
            terminal = UnknownCustomerException.class,
            deadLetter = "dead.{stream}.{consumer}")
    @SendTo("orders.paid")
    Order pay(Order order, @Header(NatsHeaders.DELIVERY) long attempt) {
        log.info("Order {}, attempt {}", order.id(), attempt);
        bank.collect(order, attempt);
        return order;
    }

    @JetStreamListener(stream = "ORDERS", consumer = "shipping", subjects = "orders.paid")
    void ship(Order order) {
        log.info("Order {} is paid and shipped", order.id());
    }
}
