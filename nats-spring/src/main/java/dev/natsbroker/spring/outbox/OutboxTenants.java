package dev.natsbroker.spring.outbox;

import java.util.Map;
import javax.sql.DataSource;

/**
 * Names the databases of an application's tenants, to which its routing DataSource leads. Each has the outbox's tables, and gets a relay. It is
 * asked again at each poll, so tenants can come and go. Thread-safe.
 *
 * @since 0.5.0
 */
@FunctionalInterface
public interface OutboxTenants {

    /**
     * Returns the DataSource of each tenant, the same object each time, by a key whose text is the tenant's name. Leave out read replicas.
     * {@code AbstractRoutingDataSource::getResolvedDataSources} fits.
     */
    Map<?, ? extends DataSource> dataSources();
}
