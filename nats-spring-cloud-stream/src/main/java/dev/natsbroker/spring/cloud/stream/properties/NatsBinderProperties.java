package dev.natsbroker.spring.cloud.stream.properties;

import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** Properties that apply to all bindings of the binder. */
@ConfigurationProperties("spring.cloud.stream.nats.binder")
public class NatsBinderProperties {
    /** Provisioning mode for the streams of destinations. */
    private Provision provision = Provision.CREATE;

    /** Streams that the binder creates. */
    private final Stream stream = new Stream();

    public Provision getProvision() {
        return provision;
    }

    public void setProvision(Provision provision) {
        this.provision = provision;
    }

    public Stream getStream() {
        return stream;
    }

    /** Streams that the binder creates. For more options, declare the stream under {@code nats.jetstream.streams}. */
    public static class Stream {
        /** Storage type. */
        private StorageType storage = StorageType.File;

        /** Number of replicas. Defaults to 3 in a cluster that can place them, otherwise 1. */
        private @Nullable Integer replicas;

        /** Retention policy. */
        private RetentionPolicy retention = RetentionPolicy.Limits;

        /** Maximum age of a message. No limit by default. */
        private @Nullable Duration maxAge;

        public StorageType getStorage() {
            return storage;
        }

        public void setStorage(StorageType storage) {
            this.storage = storage;
        }

        public int getReplicas() {
            return replicas == null ? 1 : replicas;
        }

        /** Whether the application has set the number of replicas. */
        public boolean hasReplicas() {
            return replicas != null;
        }

        public void setReplicas(int replicas) {
            this.replicas = replicas;
        }

        public RetentionPolicy getRetention() {
            return retention;
        }

        public void setRetention(RetentionPolicy retention) {
            this.retention = retention;
        }

        public @Nullable Duration getMaxAge() {
            return maxAge;
        }

        public void setMaxAge(@Nullable Duration maxAge) {
            this.maxAge = maxAge;
        }
    }
}
