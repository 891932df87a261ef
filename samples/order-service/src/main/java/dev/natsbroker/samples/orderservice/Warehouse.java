package dev.natsbroker.samples.orderservice;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.Sender;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Component;

/** Ships the orders of each customer in order, and those of different customers in parallel. Thread-safe. */
@Component
class Warehouse {
    private static final Logger log = LoggerFactory.getLogger(Warehouse.class);

    private final Set<String> stock = new CopyOnWriteArraySet<>(Set.of("tea"));

    @JetStreamListener(
            stream = "ORDERS",
            consumer = "warehouse",
            subjects = "orders.{customer}",
            orderBy = "customer",
            concurrency = "4",
            maxAttempts = "2",
            retryDelay = "200ms",
            deadLetter = "dead.{stream}.{consumer}")
    @SendTo("shipped.{customer}")
    String ship(Order order, @DestinationVariable String customer, Sender sender) {
        if (!stock.contains(order.article())) {
            throw new IllegalStateException("There is no " + order.article());
        }
        String note =
                "Order " + order.id() + ": " + order.article() + " for " + customer + ", placed by " + sender.user();
        log.info("{}", note);
        return note;
    }

    void restock(String article) {
        stock.add(article);
    }
}
