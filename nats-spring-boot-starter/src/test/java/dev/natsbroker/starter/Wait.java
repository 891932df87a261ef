package dev.natsbroker.starter;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** How the tests of this module wait. */
final class Wait {
    /** The one limit of all waits. It catches a hang and says nothing about speed. */
    static final Duration LIMIT = Duration.ofSeconds(60);

    /** Properties that raise the client's timeouts to the limit. */
    static final List<String> PROPERTIES = Stream.of(
                    "connect-timeout",
                    "request-timeout",
                    "startup-timeout",
                    "jetstream.publish-timeout",
                    "jetstream.provision-timeout")
            .map(name -> "nats." + name + "=" + LIMIT)
            .toList();

    /** Gives {@link #PROPERTIES} to the context of a test. */
    static final class Timeouts implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            TestPropertyValues.of(PROPERTIES).applyTo(context);
        }
    }

    private Wait() {}

    /** Waits for a condition up to {@link #LIMIT}. */
    static ConditionFactory await() {
        return Awaitility.await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }
}
