package dev.natsbroker.samples.orders;

import dev.natsbroker.spring.core.NatsOperations;
import org.springframework.stereotype.Component;

/** Accepts orders and publishes them, without knowing which or how many subscribers there are. */
@Component
class OrderDesk {
    private final NatsOperations nats;

    OrderDesk(NatsOperations nats) {
        this.nats = nats;
    }

    void place(String region, Order order) {
        nats.to("orders.{region}.placed", region).payload(order).publish();
    }
}
