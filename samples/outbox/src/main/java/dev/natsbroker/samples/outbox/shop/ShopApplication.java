package dev.natsbroker.samples.outbox.shop;

import dev.natsbroker.samples.outbox.Order;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Places three orders, of which one is rolled back. */
@SpringBootApplication
public class ShopApplication {
    private static final Logger log = LoggerFactory.getLogger(ShopApplication.class);

    @Bean
    ApplicationRunner customers(Orders orders) {
        return arguments -> {
            for (Order order : List.of(new Order(1, "ann", 20), new Order(2, "bob", 5000), new Order(3, "ann", 7))) {
                try {
                    orders.place(order);
                    log.info("shop: order {} is committed", order.id());
                } catch (IllegalArgumentException e) {
                    log.info("shop: order {} is rolled back: {}", order.id(), e.getMessage());
                }
            }
        };
    }
}
