package dev.natsbroker.samples.outbox;

import dev.natsbroker.samples.outbox.billing.BillingApplication;
import dev.natsbroker.samples.outbox.shop.ShopApplication;
import io.nats.client.Connection;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the two services in one JVM. They share only the broker. */
record Services(ConfigurableApplicationContext shop, ConfigurableApplicationContext billing) implements AutoCloseable {
    public static void main(String[] args) {
        start(args);
    }

    static Services start(String... args) {
        ConfigurableApplicationContext shop = new SpringApplicationBuilder(ShopApplication.class)
                .profiles("shop")
                .run(args);
        ConfigurableApplicationContext billing = new SpringApplicationBuilder(BillingApplication.class)
                .profiles("billing")
                .properties("nats.servers=" + shop.getBean(Connection.class).getConnectedUrl())
                .run(args);
        return new Services(shop, billing);
    }

    @Override
    public void close() {
        billing.close();
        shop.close();
    }
}
