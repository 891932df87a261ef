package dev.natsbroker.autoconfigure.client;

import javax.sql.DataSource;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.transaction.support.ResourceTransactionManager;

/** An application with a database must choose whether its {@code TransactionalPublisher} has an outbox. */
final class MissingOutbox {
    private MissingOutbox() {}

    /** Fails unless the application has chosen to do without, or has no database. */
    static void check(ConfigurableApplicationContext context) {
        Environment environment = context.getEnvironment();
        BindResult<Boolean> enabled = Binder.get(environment).bind("nats.outbox.enabled", Boolean.class);
        if (enabled.isBound()) {
            if (enabled.get()) {
                throw notConfigured();
            }
        } else if (hasOutboxProperties(environment)) {
            throw notSet("other properties below nats.outbox are");
        } else if (Beans.exist(context, DataSource.class) || Beans.exist(context, ResourceTransactionManager.class)) {
            throw notSet("the application has a database");
        }
    }

    static InvalidNatsPropertiesException notConfigured() {
        return NatsOutboxAutoConfiguration.unusable("there is no outbox; write the value as true, do not exclude"
                + " NatsOutboxAutoConfiguration, and add @AutoConfigureNats to a test slice. In a slice without a"
                + " database, set nats.outbox.enabled=false");
    }

    private static boolean hasOutboxProperties(Environment environment) {
        ConfigurationPropertyName outbox = ConfigurationPropertyName.of("nats.outbox");
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.containsDescendantOf(outbox) == ConfigurationPropertyState.PRESENT) {
                return true;
            }
        }
        return false;
    }

    private static InvalidNatsPropertiesException notSet(String evidence) {
        return new InvalidNatsPropertiesException(
                "outbox.enabled",
                "not set",
                evidence
                        + ", and TransactionalPublisher would keep messages only in memory; set nats.outbox.enabled=true,"
                        + " or to false to accept that a crash or an outage after a commit loses its messages",
                null);
    }
}
