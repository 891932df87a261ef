package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.support.converter.CloudEventMode;
import dev.natsbroker.spring.topology.Provision;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;

/**
 * Client properties. The properties of the connection named {@code default} are at the top level.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@ConfigurationProperties("nats")
public class NatsProperties extends NatsConnectionProperties {
    /** Whether to enable the client auto-configuration. */
    private boolean enabled = true;

    /** Whether to log the permissions that the application needs, as a block for nats.conf. */
    private boolean printPermissions;

    /** Whether objects are sent with the header Payload-Class. */
    private boolean payloadClassHeader = true;

    /** Additional connections by name, with the same properties as the default connection. */
    private Map<String, NatsConnectionProperties> connections = new LinkedHashMap<>();

    /** Annotated listeners. */
    @NestedConfigurationProperty
    private final ListenerProperties listener = new ListenerProperties();

    /** Caches on key-value buckets. */
    @NestedConfigurationProperty
    private final CacheProperties cache = new CacheProperties();

    /** Web sessions on a key-value bucket. */
    @NestedConfigurationProperty
    private final SessionStoreProperties session = new SessionStoreProperties();

    /** Distributed locks on a key-value bucket. */
    @NestedConfigurationProperty
    private final LockProperties lock = new LockProperties();

    /** Auth callout service settings. */
    @NestedConfigurationProperty
    private final AuthCalloutProperties authCallout = new AuthCalloutProperties();

    /** Target of messages that are published after a transaction commits. */
    private AfterCommitTarget afterCommit = AfterCommitTarget.JETSTREAM;

    /** Time for which a message is sent again after a commit, if there is no outbox table. */
    private Duration afterCommitTimeout = Duration.ofSeconds(30);

    /** Outbox and inbox in the application's database. */
    @NestedConfigurationProperty
    private final OutboxProperties outbox = new OutboxProperties();

    /** Observations of templates and listeners. */
    @NestedConfigurationProperty
    private final ObservationProperties observation = new ObservationProperties();

    /** CloudEvents as payloads. */
    private final CloudEvents cloudEvents = new CloudEvents();

    /** Avro schemas in a key-value bucket. */
    @NestedConfigurationProperty
    private final AvroProperties avro = new AvroProperties();

    /** JetStream settings. */
    private final JetStream jetstream = new JetStream();

    public boolean isEnabled() {
        return enabled;
    }

    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    /** @since 0.6.0 */
    public boolean isPrintPermissions() {
        return printPermissions;
    }

    /** @since 0.6.0 */
    public void setPrintPermissions(boolean printPermissions) {
        this.printPermissions = printPermissions;
    }

    /** @since 0.7.0 */
    public boolean isPayloadClassHeader() {
        return payloadClassHeader;
    }

    /** @since 0.7.0 */
    public void setPayloadClassHeader(boolean payloadClassHeader) {
        this.payloadClassHeader = payloadClassHeader;
    }

    public Map<String, NatsConnectionProperties> getConnections() {
        return connections;
    }

    public void setConnections(Map<String, NatsConnectionProperties> connections) {
        this.connections = connections;
    }

    public ListenerProperties getListener() {
        return listener;
    }

    public CacheProperties getCache() {
        return cache;
    }

    public SessionStoreProperties getSession() {
        return session;
    }

    public LockProperties getLock() {
        return lock;
    }

    public AuthCalloutProperties getAuthCallout() {
        return authCallout;
    }

    public AfterCommitTarget getAfterCommit() {
        return afterCommit;
    }

    public void setAfterCommit(AfterCommitTarget afterCommit) {
        this.afterCommit = afterCommit;
    }

    public Duration getAfterCommitTimeout() {
        return afterCommitTimeout;
    }

    public void setAfterCommitTimeout(Duration afterCommitTimeout) {
        this.afterCommitTimeout = afterCommitTimeout;
    }

    public OutboxProperties getOutbox() {
        return outbox;
    }

    public ObservationProperties getObservation() {
        return observation;
    }

    /**
     * Returns the properties of the schema bucket.
     *
     * @since 0.5.0
     */
    public AvroProperties getAvro() {
        return avro;
    }

    public CloudEvents getCloudEvents() {
        return cloudEvents;
    }

    @Override
    public JetStream getJetstream() {
        return jetstream;
    }

    /**
     * CloudEvents as payloads.
     *
     * @since 0.4.0
     */
    public static class CloudEvents {
        /** Content mode in which events are sent. Both modes are read. */
        private CloudEventMode mode = CloudEventMode.BINARY;

        public CloudEventMode getMode() {
            return mode;
        }

        public void setMode(CloudEventMode mode) {
            this.mode = mode;
        }
    }

    /** Streams and consumers. */
    public static class JetStream extends JetStreamAddress {
        private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(2);

        /** Time to wait for a stream to acknowledge a blocking publish. */
        private Duration publishTimeout = Duration.ofSeconds(5);

        /**
         * Time for which an asynchronous publish is repeated while its stream or the connection is unavailable. Defaults to 2 minutes, or to the
         * publish timeout if that is set.
         */
        private @Nullable Duration deliveryTimeout;

        private boolean hasPublishTimeout;

        /** Provisioning mode for declared streams, buckets and consumers. */
        private Provision provision = Provision.CREATE;

        /** Maximum time for which the startup waits for provisioning. */
        private Duration provisionTimeout = Duration.ofSeconds(5);

        /** Defaults of JetStream listeners. */
        @NestedConfigurationProperty
        private final JetStreamListenerProperties listener = new JetStreamListenerProperties();

        /** Declared streams by name. */
        private Map<String, StreamProperties> streams = new LinkedHashMap<>();

        /** Declared key-value buckets by name. */
        private Map<String, BucketProperties> keyValueBuckets = new LinkedHashMap<>();

        /** Declared object store buckets by name. */
        private Map<String, BucketProperties> objectStoreBuckets = new LinkedHashMap<>();

        public Duration getPublishTimeout() {
            return publishTimeout;
        }

        public void setPublishTimeout(Duration publishTimeout) {
            this.publishTimeout = publishTimeout;
            this.hasPublishTimeout = true;
        }

        public @Nullable Duration getDeliveryTimeout() {
            return deliveryTimeout;
        }

        public void setDeliveryTimeout(@Nullable Duration deliveryTimeout) {
            this.deliveryTimeout = deliveryTimeout;
        }

        /** Null if the publish timeout also bounds asynchronous publishes, as an application that has set only that one expects. */
        @Nullable
        Duration determineDeliveryTimeout() {
            return deliveryTimeout != null || hasPublishTimeout ? deliveryTimeout : DELIVERY_TIMEOUT;
        }

        public Provision getProvision() {
            return provision;
        }

        public void setProvision(Provision provision) {
            this.provision = provision;
        }

        public Duration getProvisionTimeout() {
            return provisionTimeout;
        }

        public void setProvisionTimeout(Duration provisionTimeout) {
            this.provisionTimeout = provisionTimeout;
        }

        public JetStreamListenerProperties getListener() {
            return listener;
        }

        public Map<String, StreamProperties> getStreams() {
            return streams;
        }

        public void setStreams(Map<String, StreamProperties> streams) {
            this.streams = streams;
        }

        public Map<String, BucketProperties> getKeyValueBuckets() {
            return keyValueBuckets;
        }

        public void setKeyValueBuckets(Map<String, BucketProperties> keyValueBuckets) {
            this.keyValueBuckets = keyValueBuckets;
        }

        public Map<String, BucketProperties> getObjectStoreBuckets() {
            return objectStoreBuckets;
        }

        public void setObjectStoreBuckets(Map<String, BucketProperties> objectStoreBuckets) {
            this.objectStoreBuckets = objectStoreBuckets;
        }
    }

    /** Target of messages that are published after a transaction commits. */
    public enum AfterCommitTarget {
        /** JetStream: the server acknowledges each message. */
        JETSTREAM,

        /** Core NATS: messages reach the current subscribers. */
        CORE
    }
}
