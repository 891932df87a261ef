package dev.natsbroker.samples.outbox.billing;

import dev.natsbroker.samples.outbox.Invoice;
import dev.natsbroker.samples.outbox.Order;
import dev.natsbroker.spring.annotation.JetStreamListener;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Service;

/** Does nothing about repeats: the invoice, the message about it and the inbox's row commit together. */
@Service
class Invoices {
    private static final Logger log = LoggerFactory.getLogger(Invoices.class);

    private final SimpleJdbcInsert invoices;

    Invoices(JdbcTemplate database) {
        this.invoices = new SimpleJdbcInsert(database).withTableName("invoices").usingGeneratedKeyColumns("id");
    }

    @JetStreamListener(stream = "ORDERS", consumer = "billing", orderBy = "key", inbox = "true")
    @SendTo("invoices.written")
    Invoice bill(Order order) {
        int id = invoices.executeAndReturnKey(Map.of("order_id", order.id(), "amount", order.amount()))
                .intValue();
        log.info("billing: invoice {} for order {}", id, order.id());
        return new Invoice(id, order.id());
    }
}
