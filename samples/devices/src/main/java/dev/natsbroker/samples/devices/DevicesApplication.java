package dev.natsbroker.samples.devices;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Runs a simulated sensor and the listeners that react to it. */
@SpringBootApplication
class DevicesApplication {
    public static void main(String[] args) {
        SpringApplication.run(DevicesApplication.class, args);
    }
}
