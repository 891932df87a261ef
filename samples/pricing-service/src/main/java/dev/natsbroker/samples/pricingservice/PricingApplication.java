package dev.natsbroker.samples.pricingservice;

import dev.natsbroker.spring.exchange.EnableNatsExchanges;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Runs the service and a client of it, and keeps running. */
@SpringBootApplication
@EnableNatsExchanges
class PricingApplication {
    public static void main(String[] args) {
        SpringApplication.run(PricingApplication.class, args);
    }
}
