package dev.natsbroker.autoconfigure.client;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Stops an application on a Spring Boot that is too old, before the auto-configurations fail for a missing class. Uses only what Spring
 * Boot 3 has too.
 */
final class SpringBootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        check(SpringBootVersion.getVersion());
    }

    /** A version that cannot be told, as in some repackaged jars, passes. */
    static void check(@Nullable String version) {
        if (version != null && version.matches("[1-3]\\..*")) {
            throw new IllegalStateException(
                    "nats-spring-boot-starter needs Spring Boot 4.1 or later, but this application runs on Spring Boot "
                            + version
                            + "; upgrade it, or remove the starter and use the client io.nats:jnats directly");
        }
    }
}
