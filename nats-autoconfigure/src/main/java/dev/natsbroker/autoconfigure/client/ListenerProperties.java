package dev.natsbroker.autoconfigure.client;

import java.time.Duration;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/**
 * Defaults of annotated listeners.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class ListenerProperties {
    /** Whether listeners start with the application. */
    private boolean autoStartup = true;

    /** Default queue group of core NATS listeners. None by default. */
    private @Nullable String queue;

    /** Number of messages that a listener handles concurrently. */
    private int concurrency = 1;

    /** Processing time after which a handler is interrupted. No limit by default. */
    private @Nullable Duration timeout;

    /** Whether error replies and service statistics reveal the message of an unexpected exception to requesters. */
    private boolean includeExceptionMessage;

    /** Processing time after which a handler counts as hung, and the health is down. A longer timeout applies instead. Use 0 for no limit. */
    private Duration hangThreshold = Duration.ofMinutes(5);

    /** Time to wait for running handlers when a listener stops. If only "spring.lifecycle.timeout-per-shutdown-phase" is set, a little less than that. */
    private Duration shutdownTimeout = Duration.ofSeconds(5);

    /** Maximum number of messages buffered for a listener before new ones are dropped. Use 0 for no limit. */
    private long pendingMessages = 524_288;

    /** Maximum size of the messages buffered for a listener before new ones are dropped. Use 0 for no limit. */
    private DataSize pendingBytes = DataSize.ofMegabytes(64);

    public boolean isAutoStartup() {
        return autoStartup;
    }

    public void setAutoStartup(boolean autoStartup) {
        this.autoStartup = autoStartup;
    }

    public @Nullable String getQueue() {
        return queue;
    }

    public void setQueue(@Nullable String queue) {
        this.queue = queue;
    }

    public int getConcurrency() {
        return concurrency;
    }

    public void setConcurrency(int concurrency) {
        this.concurrency = concurrency;
    }

    public @Nullable Duration getTimeout() {
        return timeout;
    }

    public void setTimeout(@Nullable Duration timeout) {
        this.timeout = timeout;
    }

    public boolean isIncludeExceptionMessage() {
        return includeExceptionMessage;
    }

    public void setIncludeExceptionMessage(boolean includeExceptionMessage) {
        this.includeExceptionMessage = includeExceptionMessage;
    }

    public Duration getHangThreshold() {
        return hangThreshold;
    }

    public void setHangThreshold(Duration hangThreshold) {
        this.hangThreshold = hangThreshold;
    }

    public Duration getShutdownTimeout() {
        return shutdownTimeout;
    }

    public void setShutdownTimeout(Duration shutdownTimeout) {
        this.shutdownTimeout = shutdownTimeout;
    }

    public long getPendingMessages() {
        return pendingMessages;
    }

    public void setPendingMessages(long pendingMessages) {
        this.pendingMessages = pendingMessages;
    }

    public DataSize getPendingBytes() {
        return pendingBytes;
    }

    public void setPendingBytes(DataSize pendingBytes) {
        this.pendingBytes = pendingBytes;
    }
}
