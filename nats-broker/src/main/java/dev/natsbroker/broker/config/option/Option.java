package dev.natsbroker.broker.config.option;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * An option of the broker. The classes {@code …Keys} beside {@code BrokerOptions} have a constant for each.
 *
 * @param <T> the type of its value
 */
@API(status = API.Status.STABLE)
public interface Option<T extends @Nullable Object> {

    /** The name in {@code nats.conf}, behind those of its blocks, such as {@code mqtt.ack_wait}. */
    String key();

    /** The value unless another is set. */
    T defaultValue();

    /**
     * Returns the value that is in force if this one is set: zero may select the default.
     *
     * @throws IllegalArgumentException if the value is out of range
     */
    T checked(T value);
}
