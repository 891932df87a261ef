package dev.natsbroker.spring.listener;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** Describes the problems that all kinds of containers can have: a failed start and a hung handler. Thread-safe. */
final class ContainerProblems {
    private volatile Duration hangThreshold = NatsListenerContainer.DEFAULT_HANG_THRESHOLD;
    private volatile String startFailure = "It could not be started";

    void setHangThreshold(Duration threshold) {
        Assert.isTrue(!threshold.isNegative(), () -> "Hang threshold is " + threshold + ", allowed is 0 or more");
        hangThreshold = threshold;
    }

    void noteStartFailure(RuntimeException failure) {
        startFailure = "It could not be started: " + failure.getMessage();
    }

    String startFailure() {
        return startFailure;
    }

    /** Null unless a call that has been running this long counts as hung. */
    @Nullable
    String hang(Duration longestCall) {
        Duration threshold = hangThreshold;
        return threshold.isZero() || longestCall.compareTo(threshold) <= 0
                ? null
                : "Its handler has not returned for more than " + threshold
                        + "; take a thread dump, or raise nats.listener.hang-threshold if it may take so long";
    }
}
