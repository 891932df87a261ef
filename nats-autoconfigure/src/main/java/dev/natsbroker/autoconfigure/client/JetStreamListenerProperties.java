package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.StartupFailurePolicy;
import dev.natsbroker.spring.topology.Provision;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Defaults of JetStream listeners.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class JetStreamListenerProperties {
    /** Acknowledgement mode. */
    private AckMode ackMode = AckMode.AUTO;

    /** Dead letter subject. Supports the placeholders {stream}, {consumer} and {subject}. Without one, failed messages stay unacknowledged; none skips them. */
    private @Nullable String deadLetterSubject;

    /** Maximum number of messages held by a listener. By default, about as many as it handles in one second. */
    private @Nullable Integer prefetch;

    /** Time after which the server redelivers an unacknowledged message. Applies to new consumers. */
    private @Nullable Duration ackWait;

    /** Provisioning mode for the consumers of listeners. */
    private Provision provision = Provision.CREATE;

    /** Action when a listener fails to start. */
    private StartupFailurePolicy startupFailurePolicy = StartupFailurePolicy.RETRY;

    /** Classes of the exceptions that mean an outage, during which a listener waits. */
    private List<Class<? extends Throwable>> pauseOn = List.of();

    /** Retries of messages whose handler failed. */
    private final Retry retry = new Retry();

    public List<Class<? extends Throwable>> getPauseOn() {
        return pauseOn;
    }

    public void setPauseOn(List<Class<? extends Throwable>> pauseOn) {
        this.pauseOn = pauseOn;
    }

    public AckMode getAckMode() {
        return ackMode;
    }

    public void setAckMode(AckMode ackMode) {
        this.ackMode = ackMode;
    }

    public @Nullable String getDeadLetterSubject() {
        return deadLetterSubject;
    }

    public void setDeadLetterSubject(@Nullable String deadLetterSubject) {
        this.deadLetterSubject = deadLetterSubject;
    }

    public @Nullable Integer getPrefetch() {
        return prefetch;
    }

    public void setPrefetch(@Nullable Integer prefetch) {
        this.prefetch = prefetch;
    }

    public @Nullable Duration getAckWait() {
        return ackWait;
    }

    public void setAckWait(@Nullable Duration ackWait) {
        this.ackWait = ackWait;
    }

    public Provision getProvision() {
        return provision;
    }

    public void setProvision(Provision provision) {
        this.provision = provision;
    }

    public StartupFailurePolicy getStartupFailurePolicy() {
        return startupFailurePolicy;
    }

    public void setStartupFailurePolicy(StartupFailurePolicy startupFailurePolicy) {
        this.startupFailurePolicy = startupFailurePolicy;
    }

    public Retry getRetry() {
        return retry;
    }

    /** Retries of messages whose handler failed. */
    public static class Retry {
        /** Number of failed attempts after which a message is dead-lettered. Without a dead letter subject, the default is no limit. */
        private int maxAttempts = 5;

        /** Delay after the first failure. */
        private Duration initialDelay = Duration.ofSeconds(1);

        /** Multiplier applied to the delay after each failure. */
        private double multiplier = 2;

        /** Maximum delay between attempts. */
        private Duration maxDelay = Duration.ofMinutes(1);

        public int getMaxAttempts() {
            return maxAttempts;
        }

        public void setMaxAttempts(int maxAttempts) {
            this.maxAttempts = maxAttempts;
        }

        public Duration getInitialDelay() {
            return initialDelay;
        }

        public void setInitialDelay(Duration initialDelay) {
            this.initialDelay = initialDelay;
        }

        public double getMultiplier() {
            return multiplier;
        }

        public void setMultiplier(double multiplier) {
            this.multiplier = multiplier;
        }

        public Duration getMaxDelay() {
            return maxDelay;
        }

        public void setMaxDelay(Duration maxDelay) {
            this.maxDelay = maxDelay;
        }
    }
}
