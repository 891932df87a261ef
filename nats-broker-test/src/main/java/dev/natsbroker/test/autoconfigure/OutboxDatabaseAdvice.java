package dev.natsbroker.test.autoconfigure;

import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ApplicationContextFailureProcessor;

/** Tells the author of a {@link NatsTest} that fails to start why it has a database, and how to do without. */
final class OutboxDatabaseAdvice implements ApplicationContextFailureProcessor {
    @Override
    public void processLoadFailure(ApplicationContext context, @Nullable Throwable failure) {
        if (failure != null
                && context instanceof ConfigurableApplicationContext failed
                && failed.containsBeanDefinition(OutboxDatabaseConfiguration.class.getName())) {
            failure.addSuppressed(new IllegalStateException("@NatsTest starts a database and its migrations, because"
                    + " nats.outbox.enabled is true. If that is what fails, give the test a database, or do without"
                    + " outbox and inbox: @NatsTest(properties = \"nats.outbox.enabled=false\")"));
        }
    }
}
