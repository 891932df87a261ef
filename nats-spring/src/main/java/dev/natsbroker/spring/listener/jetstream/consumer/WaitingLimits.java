package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.topology.RelaxedLimit;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Relaxes the limits of a consumer while messages wait for another release, and restores them afterwards. Thread-safe; calls block. */
final class WaitingLimits {
    private static final Logger log = LoggerFactory.getLogger(WaitingLimits.class);
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private final ConsumerProvisioner provisioner;
    private final ListenerConsumer listener;
    private final NatsClock clock;

    private volatile long relaxNotBefore;
    private volatile long restoreNotBefore;

    WaitingLimits(ConsumerProvisioner provisioner, NatsClock clock) {
        this.provisioner = provisioner;
        this.listener = provisioner.settings();
        this.clock = clock;
        this.relaxNotBefore = clock.nanoTime();
        this.restoreNotBefore = clock.deadlineAfter(PAUSE);
    }

    /** Returns the consumer's configuration afterwards, which is the same if the listener may not change it. */
    ConsumerConfiguration relax(ConsumerInfo info) {
        ConsumerConfiguration present = info.getConsumerConfiguration();
        restoreNotBefore = clock.deadlineAfter(PAUSE);
        if (!listener.provision().mayCreate()
                || !clock.hasPassed(relaxNotBefore)
                || (present.getMaxDeliver() <= 0 && !needsRoom(info))) {
            return present;
        }
        try {
            ConsumerConfiguration relaxed = provisioner.edit(this::relaxed);
            log.warn(
                    "The {} has max_deliver {} and max_ack_pending {} while messages wait for another release",
                    listener.describe(),
                    relaxed.getMaxDeliver(),
                    relaxed.getMaxAckPending());
            return relaxed;
        } catch (NatsException e) {
            relaxNotBefore = clock.deadlineAfter(PAUSE);
            log.warn(
                    "The limits of the {} cannot be relaxed for its waiting messages: {}",
                    listener.describe(),
                    e.getMessage());
            return present;
        }
    }

    private ConsumerConfiguration relaxed(ConsumerInfo info) {
        ConsumerConfiguration relaxed = RelaxedLimit.MAX_DELIVER.relax(info.getConsumerConfiguration());
        return needsRoom(info) ? RelaxedLimit.MAX_ACK_PENDING.relax(relaxed) : relaxed;
    }

    /** A limit that somebody has chosen stays, and so does the only bound on the buffer of a push consumer. */
    private boolean needsRoom(ConsumerInfo info) {
        long limit = info.getConsumerConfiguration().getMaxAckPending();
        return listener.maxAckPending() == null
                && !listener.isPush()
                && (limit == WantedConsumer.SERVERS_MAX_ACK_PENDING || limit == provisioner.ownMaxAckPending())
                && limit < RelaxedLimit.MAX_ACK_PENDING.relaxed()
                && info.getRedelivered() >= limit / 2;
    }

    /** A message that has waited may be far beyond the limit of deliveries, so none may be left. */
    void restoreIfDue(ConsumerInfo info) {
        ConsumerConfiguration present = info.getConsumerConfiguration();
        if (!RelaxedLimit.MAX_DELIVER.isIn(present) && !RelaxedLimit.MAX_ACK_PENDING.isIn(present)) {
            restoreNotBefore = clock.deadlineAfter(PAUSE);
        } else if (listener.provision().mayCreate() && clock.hasPassed(restoreNotBefore) && isNothingWaiting(info)) {
            provisioner.edit(now -> isNothingWaiting(now)
                    ? RelaxedLimit.restoreAll(now.getConsumerConfiguration())
                    : now.getConsumerConfiguration());
            log.info("The {} has its limits again", listener.describe());
        }
    }

    private static boolean isNothingWaiting(ConsumerInfo info) {
        return info.getRedelivered() == 0 || info.getNumAckPending() == 0;
    }
}
