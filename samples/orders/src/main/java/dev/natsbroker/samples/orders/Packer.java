package dev.natsbroker.samples.orders;

import dev.natsbroker.spring.annotation.Subscribe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.SendTo;

/** Packs orders. The packers form a queue group, so each order is delivered to only one of them. */
class Packer {
    private static final Logger log = LoggerFactory.getLogger(Packer.class);

    private final String name;

    Packer(String name) {
        this.name = name;
    }

    /** The return value is published to a subject that contains the order's region. */
    @Subscribe(subjects = "orders.{region}.placed", queue = "packers")
    @SendTo("orders.{region}.packed")
    Parcel pack(Order order, @DestinationVariable String region) {
        log.info("{} packs {} x {} for {}", name, order.quantity(), order.product(), region);
        return new Parcel(order.id(), name);
    }
}
