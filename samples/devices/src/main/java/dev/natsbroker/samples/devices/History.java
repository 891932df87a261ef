package dev.natsbroker.samples.devices;

import dev.natsbroker.spring.annotation.JetStreamListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.stereotype.Component;

/** Reads the stream of readings, so that it misses none while the application is down. */
@Component
class History {
    private static final Logger log = LoggerFactory.getLogger(History.class);

    @JetStreamListener(stream = "READINGS", consumer = "history", subjects = "rooms.{room}.temperature")
    void note(Reading reading, @DestinationVariable String room) {
        log.info("History: {} had {} degrees", room, reading.celsius());
    }
}
