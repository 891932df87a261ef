package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsScheduler;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that somebody has changed or replaced the consumer of a listener that orders by key, so that it no longer keeps the order. No server
 * announces that, so it asks from time to time. Thread-safe.
 */
public final class OrderWatch {
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(OrderWatch.class);

    private final ConsumerProvisioner provisioner;
    private final NatsScheduler scheduler;
    private final Runnable onLoss;
    private volatile long askedAt;
    private volatile boolean isAsking;

    public OrderWatch(ConsumerProvisioner provisioner, NatsScheduler scheduler, Runnable onLoss) {
        this.provisioner = provisioner;
        this.scheduler = scheduler;
        this.onLoss = onLoss;
        this.askedAt = scheduler.nanoTime();
    }

    /** Called by one thread at a time; does not block. */
    public void tick() {
        if (!isAsking && scheduler.nanoTime() - askedAt >= INTERVAL.toNanos()) {
            isAsking = true;
            scheduler.execute(this::ask);
        }
    }

    private void ask() {
        try {
            ConsumerInfo info = provisioner.find();
            if (info != null && !provisioner.keepsOrder(info)) {
                onLoss.run();
            }
        } catch (RuntimeException e) {
            log.debug("The order of a consumer could not be checked", e);
        } finally {
            askedAt = scheduler.nanoTime();
            isAsking = false;
        }
    }
}
