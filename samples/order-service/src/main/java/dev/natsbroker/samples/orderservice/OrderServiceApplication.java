package dev.natsbroker.samples.orderservice;

import dev.natsbroker.spring.core.JetStreamOperations;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Places orders, one of them for an article that is out of stock, and keeps running. */
@SpringBootApplication
class OrderServiceApplication {
    public static void main(String[] args) {
        SpringApplication.run(OrderServiceApplication.class, args);
    }

    @Bean
    ApplicationRunner customers(JetStreamOperations jetStream) {
        return arguments -> {
            jetStream.publish("orders.alice", new Order("1", "tea"));
            jetStream.publish("orders.bob", new Order("2", "coffee"));
            jetStream.publish("orders.alice", new Order("3", "tea"));
        };
    }
}
