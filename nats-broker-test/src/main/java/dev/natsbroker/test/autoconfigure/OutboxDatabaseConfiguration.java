package dev.natsbroker.test.autoconfigure;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;

/** Gives {@link NatsTest} a database, only if the application has an outbox. No component, so that no scan finds it. */
@ConditionalOnBooleanProperty("nats.outbox.enabled")
@ImportAutoConfiguration
final class OutboxDatabaseConfiguration {}
