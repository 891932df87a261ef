package dev.natsbroker.spring;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.support.TestPropertySourceUtils;

/** How the tests of the Spring modules wait. */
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

    /** Gives {@link #PROPERTIES} to the context of a test. */
    public static final class Timeouts implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            var values = TestPropertySourceUtils.convertInlinedPropertiesToMap(PROPERTIES.toArray(String[]::new));
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("timeouts", values));
        }
    }

    private Wait() {}

    /** Waits for a condition up to {@link #LIMIT}. */
    public static ConditionFactory await() {
        return Awaitility.await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }
}
