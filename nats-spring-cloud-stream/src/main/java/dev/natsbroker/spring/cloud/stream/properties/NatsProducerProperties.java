package dev.natsbroker.spring.cloud.stream.properties;

import dev.natsbroker.spring.topology.Provision;
import org.jspecify.annotations.Nullable;

/** NATS-specific properties of an output binding, in addition to the common producer properties. */
public class NatsProducerProperties {
    /** Whether to publish with core NATS instead of JetStream. */
    private boolean core;

    /** Name of the stream to create if none captures the destination. Derived from the destination by default. */
    private @Nullable String stream;

    /** Provisioning mode for the stream. Defaults to the binder's setting. */
    private @Nullable Provision provision;

    /** Whether to publish without waiting for the stream's acknowledgement. Failures go to the error channel, or else fail the input. */
    private boolean async;

    public boolean isCore() {
        return core;
    }

    public void setCore(boolean core) {
        this.core = core;
    }

    public @Nullable String getStream() {
        return stream;
    }

    public void setStream(@Nullable String stream) {
        this.stream = stream;
    }

    public @Nullable Provision getProvision() {
        return provision;
    }

    public void setProvision(@Nullable Provision provision) {
        this.provision = provision;
    }

    public boolean isAsync() {
        return async;
    }

    public void setAsync(boolean async) {
        this.async = async;
    }
}
