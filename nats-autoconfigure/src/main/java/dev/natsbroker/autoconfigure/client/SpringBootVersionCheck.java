package dev.natsbroker.autoconfigure.client;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Fails the startup on a Spring Boot version that is too old, before the auto-configurations fail on a missing class. Uses only APIs that
 * Spring Boot 3 also has.
 */
final class SpringBootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        check(SpringBootVersion.getVersion());
    }

    /** Accepts a version that cannot be determined, as in some repackaged jars. */
    static void check(@Nullable String version) {
        if (version != null && version.matches("[1-3]\\..*")) {
            throw new IllegalStateException(
                    "nats-spring-boot-starter needs Spring Boot 4.1 or later, but this application runs on Spring Boot "
                            + version
                            + "; upgrade it, or remove the starter and use the client io.nats:jnats directly");
        }
    }
}
