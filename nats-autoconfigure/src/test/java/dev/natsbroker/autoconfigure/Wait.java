package dev.natsbroker.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** How the tests of this module wait. */
public final class Wait {
    /** The one limit of all waits. It catches a hang and says nothing about speed. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    /** A timeout that is meant to run out. A test must pass even if it runs out where the server would have answered. */
    public static final Duration BRIEF = Duration.ofMillis(250);

    /** Properties that raise the client's timeouts to the limit. */
    public static final List<String> PROPERTIES = Stream.of(
                    "connect-timeout",
                    "request-timeout",
                    "startup-timeout",
                    "jetstream.publish-timeout",
                    "jetstream.provision-timeout")
            .map(name -> "nats." + name + "=" + LIMIT)
            .toList();

    private Wait() {}

    /** Waits for a condition up to {@link #LIMIT}. */
    public static ConditionFactory await() {
        return Awaitility.await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }
}
