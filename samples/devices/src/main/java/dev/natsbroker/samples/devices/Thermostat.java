package dev.natsbroker.samples.devices;

import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.stereotype.Component;

/** Switches on the fan of a room that is too warm. */
@Component
class Thermostat {
    private static final Logger log = LoggerFactory.getLogger(Thermostat.class);
    private static final double MAX_CELSIUS = 25;

    private final JetStreamOperations jetStream;

    Thermostat(JetStreamOperations jetStream) {
        this.jetStream = jetStream;
    }

    @Subscribe("rooms.{room}.temperature")
    void regulate(Reading reading, @DestinationVariable String room) {
        if (reading.celsius() > MAX_CELSIUS) {
            log.info("Thermostat: {} is too warm at {} degrees", room, reading.celsius());
            // The prefix stores the command until the device acknowledges it. A plain publish has QoS 0.
            jetStream.publish("$MQTT.msgs.rooms." + room + ".fan", "on");
        }
    }
}
