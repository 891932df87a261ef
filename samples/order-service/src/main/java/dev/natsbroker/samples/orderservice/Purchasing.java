package dev.natsbroker.samples.orderservice;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.Redrive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.stereotype.Component;

/** Buys what a dead-lettered order lacks, and returns that order to the warehouse. */
@Component
class Purchasing {
    private static final Logger log = LoggerFactory.getLogger(Purchasing.class);

    private final Warehouse warehouse;
    private final JetStreamOperations jetStream;

    Purchasing(Warehouse warehouse, JetStreamOperations jetStream) {
        this.warehouse = warehouse;
        this.jetStream = jetStream;
    }

    /** An order that failed for another reason stays a dead letter, since it would fail again. */
    @JetStreamListener(stream = "DEAD_LETTERS", consumer = "purchasing")
    void buy(
            Order order,
            @Header(NatsHeaders.DEAD_LETTER_CAUSE) String cause,
            @Header(NatsHeaders.STREAM_SEQUENCE) long sequence) {
        if (cause.equals(IllegalStateException.class.getName())) {
            log.info("Order {} is a dead letter: buying {} and redriving it", order.id(), order.article());
            warehouse.restock(order.article());
            jetStream.redrive("DEAD_LETTERS", Redrive.all().between(sequence, sequence));
        }
    }
}
