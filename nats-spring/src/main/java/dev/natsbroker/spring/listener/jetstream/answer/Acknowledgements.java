package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;

/** Acknowledges the deliveries of one worker as its ack mode says. Owned by the worker's thread, except for {@link #sendAtOnce}. */
public final class Acknowledgements {
    private static final Logger log = OneLineLogger.of(Acknowledgements.class);
    private static final int CONFIRMATIONS = 3;

    private final ListenerSettings settings;
    private final boolean takesBatches;
    private final GatheredAcks gathered;

    /** Handled deliveries that are acknowledged when their batch ends. */
    private final List<Delivery> unacknowledged = new ArrayList<>();

    public Acknowledgements(ListenerSettings settings, boolean takesBatches, ScheduledExecutorService scheduler) {
        this.settings = settings;
        this.takesBatches = takesBatches;
        this.gathered = new GatheredAcks(settings.id(), scheduler);
    }

    /** Takes a delivery that has succeeded; one of the methods that send must follow. */
    public void add(Delivery delivery) {
        switch (settings.ackMode()) {
            case AUTO, NONE -> acknowledge(delivery);
            case CONFIRMED -> {
                if (takesBatches && delivery.sharesAcks()) {
                    unacknowledged.add(delivery);
                } else {
                    confirm(delivery);
                }
            }
            case BATCH -> unacknowledged.add(delivery);
            case MANUAL -> {
                if (!delivery.isSettled()) {
                    log.debug("Listener '{}' returned without settling {}", settings.id(), delivery);
                }
            }
        }
    }

    /** Sends the acks that have waited only for more to join them. */
    public void send() {
        gathered.send();
    }

    /** The same within a moment, because more are about to follow. */
    public void sendSoon() {
        gathered.sendSoon();
    }

    /** Ends a batch. */
    public void sendAll() {
        if (settings.ackMode() == AckMode.CONFIRMED) {
            confirmTogether(unacknowledged);
        } else {
            unacknowledged.forEach(this::acknowledge);
        }
        gathered.send();
        unacknowledged.clear();
    }

    /** For any thread, and so leaves alone the acknowledgements that the worker gathers. */
    public void sendAtOnce(List<Delivery> deliveries) {
        try {
            if (settings.ackMode() == AckMode.CONFIRMED) {
                confirmTogether(deliveries);
            } else {
                Delivery.ackTogether(deliveries, false);
            }
        } catch (RuntimeException e) {
            log.warn("Listener '{}' could not settle {}: it will be redelivered", settings.id(), deliveries.get(0), e);
        }
    }

    private void acknowledge(Delivery delivery) {
        if (delivery.sharesAcks()) {
            gathered.add(delivery);
            return;
        }
        gathered.send();
        try {
            delivery.ack();
        } catch (RuntimeException e) {
            log.warn(
                    "Listener '{}' handled {}, but could not acknowledge it: it will be redelivered",
                    settings.id(),
                    delivery,
                    e);
        }
    }

    private void confirm(Delivery delivery) {
        for (int attempt = 1;
                attempt <= CONFIRMATIONS && !Thread.currentThread().isInterrupted();
                attempt++) {
            try {
                delivery.ackSync();
                return;
            } catch (NatsTimeoutException | IllegalStateException e) {
                log.warn(
                        "Listener '{}' handled {}, but attempt {} to acknowledge it failed",
                        settings.id(),
                        delivery,
                        attempt,
                        e);
            }
        }
    }

    private void confirmTogether(List<Delivery> deliveries) {
        try {
            Delivery.ackTogether(deliveries, true);
        } catch (NatsTimeoutException | IllegalStateException e) {
            log.warn(
                    "Listener '{}' handled {} messages, but could not acknowledge them together; it tries each alone",
                    settings.id(),
                    deliveries.size(),
                    e);
            deliveries.forEach(this::confirm);
        }
    }
}
