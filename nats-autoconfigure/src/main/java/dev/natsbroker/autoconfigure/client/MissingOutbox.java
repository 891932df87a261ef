package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.outbox.OutboxDatabase;
import dev.natsbroker.spring.outbox.TableNames;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.ClassUtils;

/** Finds out whether an application whose {@code TransactionalPublisher} has no outbox was meant to have one. */
final class MissingOutbox {
    private static final Logger log = LoggerFactory.getLogger(MissingOutbox.class);
    private static final String CHOICE = "set nats.outbox.enabled=true, or to false to accept that a crash or an outage"
            + " after a commit loses its messages";

    /** An unreachable database must not hold up an application that does not need it to start. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);

    private MissingOutbox() {}

    /** Fails if it was, and warns if it may have been. */
    static void check(ConfigurableApplicationContext context, OutboxProperties properties) {
        Environment environment = context.getEnvironment();
        BindResult<Boolean> enabled = Binder.get(environment).bind("nats.outbox.enabled", Boolean.class);
        if (enabled.isBound()) {
            if (enabled.get()) {
                throw notConfigured();
            }
        } else if (hasOutboxProperties(environment)) {
            throw notSet("other properties below nats.outbox are");
        } else if (Beans.exist(context, DataSource.class)) {
            // Migrations may bring the tables later in this start.
            Beans.whenComplete(context, () -> checkTables(context, OutboxTableNames.of(properties, environment)));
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

    private static void checkTables(ConfigurableApplicationContext context, TableNames names) {
        if (ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", context.getClassLoader())
                && Search.findsTables(
                        context.getBeanProvider(DataSource.class).stream().toList(), names)) {
            throw notSet("the database has the outbox's tables");
        }
        log.warn("TransactionalPublisher keeps messages in memory, since nats.outbox.enabled is not set; {}", CHOICE);
    }

    private static InvalidNatsPropertiesException notSet(String evidence) {
        return new InvalidNatsPropertiesException(
                "outbox.enabled",
                "not set",
                evidence + ", and TransactionalPublisher would keep messages only in memory; " + CHOICE,
                null);
    }

    /** Loaded only with spring-jdbc. */
    private static final class Search {
        static boolean findsTables(List<DataSource> dataSources, TableNames names) {
            SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("nats-outbox-search-");
            threads.setDaemon(true);
            List<CompletableFuture<Boolean>> searches = dataSources.stream()
                    .map(dataSource -> CompletableFuture.supplyAsync(() -> hasTables(dataSource, names), threads)
                            .completeOnTimeout(false, SEARCH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                    .toList();
            return searches.stream().anyMatch(CompletableFuture::join);
        }

        private static boolean hasTables(DataSource dataSource, TableNames names) {
            try {
                new OutboxDatabase(dataSource, new JdbcTransactionManager(dataSource), names).requireTables();
                return true;
            } catch (RuntimeException e) {
                log.debug("No tables of an outbox are found", e);
                return false;
            }
        }
    }
}
