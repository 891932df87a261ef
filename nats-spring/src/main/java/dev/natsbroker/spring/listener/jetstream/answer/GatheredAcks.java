package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.OneLineLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The acknowledgements that a worker has not sent yet, because more are about to follow. Called by the worker's thread; a timer sends what a
 * slow handler would hold back.
 */
final class GatheredAcks {
    private static final Logger log = OneLineLogger.of(GatheredAcks.class);
    private static final long DELAY_MAX_MILLIS = 1;

    /** A quarter of the default max ack pending, so that the server need not wait for them. */
    private static final int COUNT_MAX = 250;

    private final String listener;
    private final ScheduledExecutorService scheduler;
    private final Object lock = new Object();

    /** Guarded by the lock, which is held while they are sent: they have left when {@link #send} returns. */
    private final List<Delivery> claimed = new ArrayList<>();

    /** How many there were when the worker last looked; the timer may have sent them since. */
    private int count;

    private volatile boolean timerIsSet;

    GatheredAcks(String listener, ScheduledExecutorService scheduler) {
        this.listener = listener;
        this.scheduler = scheduler;
    }

    /** Settles a delivery that {@linkplain Delivery#sharesAcks shares acknowledgements}; {@link #send} or {@link #sendSoon} must follow. */
    void add(Delivery delivery) {
        if (delivery.claimAck()) {
            synchronized (lock) {
                claimed.add(delivery);
                count = claimed.size();
            }
        }
    }

    void send() {
        if (count > 0) {
            count = 0;
            sendClaimed();
        }
    }

    void sendSoon() {
        if (count >= COUNT_MAX) {
            send();
        } else if (count > 0 && !timerIsSet) {
            setTimer();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task logs its failures, and is too short-lived to cancel
    private void setTimer() {
        timerIsSet = true;
        try {
            scheduler.schedule(this::onTimer, DELAY_MAX_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            onTimer();
        }
    }

    private void onTimer() {
        timerIsSet = false;
        sendClaimed();
    }

    private void sendClaimed() {
        synchronized (lock) {
            try {
                Delivery.sendAcks(claimed, false);
            } catch (RuntimeException e) {
                log.warn(
                        "Listener '{}' handled {} messages, beginning with {}, but could not acknowledge them: they will be redelivered",
                        listener,
                        claimed.size(),
                        claimed.get(0),
                        e);
            } finally {
                claimed.clear();
            }
        }
    }
}
