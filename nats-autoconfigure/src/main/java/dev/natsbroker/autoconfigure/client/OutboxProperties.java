package dev.natsbroker.autoconfigure.client;

import java.time.Duration;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Outbox and inbox in the application's database.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class OutboxProperties {
    /** Whether transactions write their messages to an outbox table, and listeners can have an inbox. */
    private boolean enabled;

    /** Schema of the tables; in MySQL, their database. By default the connection's if it has them, or else Flyway's, Liquibase's or Hibernate's. */
    private @Nullable String schema;

    /** Start of the names of the tables. */
    private String tablePrefix = "nats_";

    /** When to create missing tables at startup. */
    private InitializeSchema initializeSchema = InitializeSchema.EMBEDDED;

    /** Interval at which the relay looks for retries, and for rows that other instances have left. */
    private Duration pollInterval = Duration.ofSeconds(1);

    /** Time after which another instance takes over from a relay that has died or hangs. At least 1s. */
    private Duration lease = Duration.ofSeconds(10);

    /** Age of a waiting row above which the health is DOWN. */
    private Duration maxDelay = Duration.ofMinutes(5);

    /** Time after which rows of the inbox are deleted. By default they are kept. */
    private @Nullable Duration inboxRetention;

    public boolean isEnabled() {
        return enabled;
    }

    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    /**
     * Returns the schema of the tables, if it is given.
     *
     * @since 0.5.0
     */
    public @Nullable String getSchema() {
        return schema;
    }

    /**
     * Sets the schema of the tables.
     *
     * @since 0.5.0
     */
    public void setSchema(@Nullable String schema) {
        this.schema = schema;
    }

    /**
     * Returns the start of the names of the tables.
     *
     * @since 0.5.0
     */
    public String getTablePrefix() {
        return tablePrefix;
    }

    /**
     * Sets the start of the names of the tables.
     *
     * @since 0.5.0
     */
    public void setTablePrefix(String tablePrefix) {
        this.tablePrefix = tablePrefix;
    }

    public InitializeSchema getInitializeSchema() {
        return initializeSchema;
    }

    public void setInitializeSchema(InitializeSchema initializeSchema) {
        this.initializeSchema = initializeSchema;
    }

    public Duration getPollInterval() {
        return pollInterval;
    }

    public void setPollInterval(Duration pollInterval) {
        this.pollInterval = pollInterval;
    }

    public Duration getLease() {
        return lease;
    }

    public void setLease(Duration lease) {
        this.lease = lease;
    }

    public Duration getMaxDelay() {
        return maxDelay;
    }

    public void setMaxDelay(Duration maxDelay) {
        this.maxDelay = maxDelay;
    }

    public @Nullable Duration getInboxRetention() {
        return inboxRetention;
    }

    public void setInboxRetention(@Nullable Duration inboxRetention) {
        this.inboxRetention = inboxRetention;
    }

    /** When to create missing tables. Spring Boot's own type for this is in a library that may be absent. */
    public enum InitializeSchema {
        /** In any database. */
        ALWAYS,

        /** Only in an in-memory database. */
        EMBEDDED,

        /** In none. */
        NEVER
    }
}
