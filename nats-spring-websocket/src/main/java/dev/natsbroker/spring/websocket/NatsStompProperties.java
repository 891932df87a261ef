package dev.natsbroker.spring.websocket;

import java.time.Duration;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

/**
 * Properties of WebSocket messaging across instances.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@ConfigurationProperties("nats.stomp")
public final class NatsStompProperties {

    private static final Duration INSTANCE_TIMEOUT_MIN = Duration.ofSeconds(1);

    /** Whether to connect the simple STOMP brokers of the application's instances through NATS. */
    private boolean enabled = true;

    /** Subject below which the instances exchange their messages. Defaults to "stomp." and the name of the application. */
    private @Nullable String subjectPrefix;

    /** Name of the NATS connection to use. */
    private String connection = "default";

    /** Time after which the users of an instance that is no longer heard leave the user registry. */
    private Duration instanceTimeout = Duration.ofSeconds(30);

    /** Maximum size of the messages that wait to be published, and so of one message. */
    private DataSize bufferSize = DataSize.ofMegabytes(32);

    public boolean isEnabled() {
        return enabled;
    }

    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    public @Nullable String getSubjectPrefix() {
        return subjectPrefix;
    }

    public void setSubjectPrefix(@Nullable String subjectPrefix) {
        this.subjectPrefix = subjectPrefix;
    }

    public String getConnection() {
        return connection;
    }

    public void setConnection(String connection) {
        this.connection = connection;
    }

    public Duration getInstanceTimeout() {
        return instanceTimeout;
    }

    public void setInstanceTimeout(Duration instanceTimeout) {
        if (instanceTimeout.compareTo(INSTANCE_TIMEOUT_MIN) < 0) {
            throw new IllegalArgumentException(
                    "nats.stomp.instance-timeout is " + instanceTimeout.toMillis() + " ms; use 1s or more");
        }
        this.instanceTimeout = instanceTimeout;
    }

    public DataSize getBufferSize() {
        return bufferSize;
    }

    public void setBufferSize(DataSize bufferSize) {
        if (bufferSize.toKilobytes() < 1) {
            throw new IllegalArgumentException("nats.stomp.buffer-size is " + bufferSize + "; use 1KB or more");
        }
        this.bufferSize = bufferSize;
    }
}
