package dev.natsbroker.broker.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.apiguardian.api.API;

/**
 * The meters of a broker, under their name in version 0.1.0.
 *
 * @deprecated use {@link dev.natsbroker.broker.monitoring.meters.BrokerMeters}
 */
@API(status = API.Status.DEPRECATED)
@Deprecated(since = "0.3.0")
public final class BrokerMeters implements MeterBinder, AutoCloseable {
    private final dev.natsbroker.broker.monitoring.meters.BrokerMeters meters;

    /** Meters of {@code view}. */
    public BrokerMeters(BrokerView view) {
        this.meters = new dev.natsbroker.broker.monitoring.meters.BrokerMeters(view);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        meters.bindTo(registry);
    }

    /** Removes the meters that change while the broker runs from the registries. */
    @Override
    public void close() {
        meters.close();
    }
}
