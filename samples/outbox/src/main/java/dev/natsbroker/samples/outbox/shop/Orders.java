package dev.natsbroker.samples.outbox.shop;

import dev.natsbroker.samples.outbox.Invoice;
import dev.natsbroker.samples.outbox.Order;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Commits each order together with its message, and notes its invoice. */
@Service
class Orders {
    private static final Logger log = LoggerFactory.getLogger(Orders.class);
    private static final int CREDIT_LIMIT = 1000;

    private final JdbcTemplate database;
    private final TransactionalPublisher events;

    Orders(JdbcTemplate database, TransactionalPublisher events) {
        this.database = database;
        this.events = events;
    }

    @Transactional
    void place(Order order) {
        database.update("INSERT INTO orders (id, amount) VALUES (?, ?)", order.id(), order.amount());
        events.publishInOrder(order.customer(), "orders.placed", order);
        if (order.amount() > CREDIT_LIMIT) {
            throw new IllegalArgumentException("over the credit limit"); // takes the message back too
        }
    }

    @JetStreamListener(stream = "INVOICES", consumer = "shop", orderBy = "key", inbox = "true")
    void on(Invoice invoice) {
        database.update("UPDATE orders SET invoice = ? WHERE id = ?", invoice.id(), invoice.order());
        log.info("shop: order {} has invoice {}", invoice.order(), invoice.id());
    }
}
