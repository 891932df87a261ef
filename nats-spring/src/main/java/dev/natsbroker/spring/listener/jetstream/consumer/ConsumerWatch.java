package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.topology.Difference;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that somebody has changed or replaced the consumer of a listener. No server announces that, so it asks from time to time. Thread-safe. */
public final class ConsumerWatch {
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(ConsumerWatch.class);

    private final ConsumerProvisioner provisioner;
    private final NatsClock clock;
    private final Consumer<ConsumerInfo> onUsable;
    private final Runnable onUnusable;

    private volatile long due;
    private volatile boolean isAsking;
    private volatile List<Difference> known = List.of();

    public ConsumerWatch(
            ConsumerProvisioner provisioner, NatsClock clock, Consumer<ConsumerInfo> onUsable, Runnable onUnusable) {
        this.provisioner = provisioner;
        this.clock = clock;
        this.onUsable = onUsable;
        this.onUnusable = onUnusable;
        this.due = clock.deadlineAfter(INTERVAL);
    }

    /** Called when the consumer is set up, which has reported its differences. */
    public void begin(ConsumerInfo info) {
        known = provisioner.differences(provisioner.settings(), info);
    }

    /** Called by one thread at a time; does not block. */
    public void tick() {
        if (!isAsking && clock.hasPassed(due)) {
            isAsking = true;
            due = clock.deadlineAfter(INTERVAL);
            clock.execute("nats-consumer-watch", this::ask);
        }
    }

    /** Looks at the consumer now; blocks. */
    public void ask() {
        try {
            ConsumerInfo info = provisioner.find();
            if (info != null && provisioner.isUsable(info)) {
                report(info);
                onUsable.accept(info);
            } else if (info != null) {
                onUnusable.run();
            }
        } catch (RuntimeException e) {
            log.debug("The {} could not be checked", provisioner.settings().describe(), e);
        } finally {
            isAsking = false;
        }
    }

    private void report(ConsumerInfo info) {
        List<Difference> differences = provisioner.differences(provisioner.settings(), info);
        if (!known.containsAll(differences)) {
            log.warn(
                    "The {} was changed, and its listener goes on with it: {}",
                    provisioner.settings().describe(),
                    differences);
        }
        known = differences;
    }
}
