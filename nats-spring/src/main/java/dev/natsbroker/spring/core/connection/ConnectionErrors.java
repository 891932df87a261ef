package dev.natsbroker.spring.core.connection;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.dial.ServerUrls;
import dev.natsbroker.spring.client.wire.ConnectionName;
import dev.natsbroker.spring.support.Secrets;
import io.nats.client.Connection;
import io.nats.client.Consumer;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.support.Status;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs the errors that the client library reports and retains the last exception: the exception of {@code Nats.connect} only says that
 * connecting failed, while the cause is reported here. If the application's options have an error listener, it receives the errors instead of
 * the log. Thread-safe.
 */
public final class ConnectionErrors implements ErrorListener, ConnectionName {
    private static final Logger log = OneLineLogger.of(ConnectionEvents.LOGGER);
    private static final Pattern LOGIN_ERROR =
            Pattern.compile("(?i)authorization violation|^user authentication|^account authentication expired");

    private final String name;
    private final @Nullable ErrorListener application;
    private final LongConsumer onSlowConsumer;
    private final BiConsumer<Connection, String> onServerError;
    private volatile @Nullable Exception lastException;
    private volatile @Nullable String refusedLogin;
    private volatile boolean established;
    /** The current outage, identified by the number of earlier connects, and the reasons why its reconnect attempts failed. */
    private volatile long outage;

    private final Set<String> reasons = ConcurrentHashMap.newKeySet();

    public ConnectionErrors(
            String name,
            @Nullable ErrorListener application,
            LongConsumer onSlowConsumer,
            BiConsumer<Connection, String> onServerError) {
        this.name = name;
        this.application = application;
        this.onSlowConsumer = onSlowConsumer;
        this.onServerError = onServerError;
    }

    @Override
    public String connectionName() {
        return name;
    }

    /** Starts reporting exceptions; earlier ones are reported as part of the failed connection attempt. */
    public void connectionEstablished() {
        established = true;
    }

    /** An address that was not reached does not hide what a server at another address has answered. */
    public @Nullable Exception lastException() {
        return lastException;
    }

    /** The error with which a server has refused the login. The client library forgets it when it tries the next address. */
    public @Nullable String refusedLogin() {
        return refusedLogin;
    }

    @Override
    public void errorOccurred(Connection connection, String error) {
        if (LOGIN_ERROR.matcher(error).find()) {
            refusedLogin = error;
        }
        onServerError.accept(connection, error);
        if (application != null) {
            application.errorOccurred(connection, error);
        } else {
            log.warn("NATS connection '{}': the server reported {}", name, Secrets.hide(error));
        }
    }

    @Override
    public void exceptionOccurred(Connection connection, Exception exception) {
        if (lastException == null || !isUnreachable(exception)) {
            lastException = exception;
        }
        if (application != null) {
            application.exceptionOccurred(connection, exception);
        } else if (established && isNews(connection, exception)) {
            log.warn("NATS connection '{}': {}", name, Secrets.hide(exception.toString()));
        } else {
            log.debug("NATS connection '{}': attempt to connect failed", name, Secrets.hideIn(exception));
        }
    }

    /** The client library wraps the failures that come after the socket has connected. */
    private static boolean isUnreachable(Exception exception) {
        return exception instanceof SocketException
                || exception instanceof SocketTimeoutException
                || exception instanceof TimeoutException;
    }

    /** Reconnect attempts fail repeatedly for the same reasons, so each reason is reported once per outage. */
    private boolean isNews(Connection connection, Exception exception) {
        if (connection.getStatus() == Connection.Status.CONNECTED) {
            return true;
        }
        long reconnects = connection.getStatistics().getReconnects();
        if (outage != reconnects) {
            outage = reconnects;
            reasons.clear();
        }
        return reasons.add(exception.toString());
    }

    @Override
    public void slowConsumerDetected(Connection connection, Consumer consumer) {
        onSlowConsumer.accept(consumer.getDroppedCount());
        if (application != null) {
            application.slowConsumerDetected(connection, consumer);
        } else {
            log.warn(
                    "NATS connection '{}': a subscription is too slow: {} messages wait, {} were dropped so far; make its"
                            + " handler faster, run several at once, or raise its limits of pending messages",
                    name,
                    consumer.getPendingMessageCount(),
                    consumer.getDroppedCount());
        }
    }

    @Override
    public void messageDiscarded(Connection connection, Message message) {
        if (application != null) {
            application.messageDiscarded(connection, message);
        } else {
            log.warn(
                    "NATS connection '{}': message to '{}' was discarded: the outgoing queue is full",
                    name,
                    message.getSubject());
        }
    }

    @Override
    public void heartbeatAlarm(
            Connection connection, JetStreamSubscription subscription, long lastStream, long lastConsumer) {
        if (application != null) {
            application.heartbeatAlarm(connection, subscription, lastStream, lastConsumer);
        } else {
            log.warn(
                    "NATS connection '{}': no heartbeat of consumer '{}' of stream '{}'",
                    name,
                    subscription.getConsumerName(),
                    subscription.getStreamName());
        }
    }

    @Override
    public void unhandledStatus(Connection connection, JetStreamSubscription subscription, Status status) {
        if (application != null) {
            application.unhandledStatus(connection, subscription, status);
        } else {
            logStatus(subscription, status);
        }
    }

    @Override
    public void pullStatusWarning(Connection connection, JetStreamSubscription subscription, Status status) {
        if (application != null) {
            application.pullStatusWarning(connection, subscription, status);
        } else {
            log.debug("NATS connection '{}': pull answered with {}", name, status);
        }
    }

    @Override
    public void pullStatusError(Connection connection, JetStreamSubscription subscription, Status status) {
        if (application != null) {
            application.pullStatusError(connection, subscription, status);
        } else {
            logStatus(subscription, status);
        }
    }

    private void logStatus(JetStreamSubscription subscription, Status status) {
        log.warn(
                "NATS connection '{}': a pull request to consumer '{}' of stream '{}' was answered with {}",
                name,
                subscription.getConsumerName(),
                subscription.getStreamName(),
                status);
    }

    @Override
    public void flowControlProcessed(
            Connection connection, JetStreamSubscription subscription, String subject, FlowControlSource source) {
        if (application != null) {
            application.flowControlProcessed(connection, subscription, subject, source);
        }
    }

    @Override
    public void serverRejected(Connection connection, String server, String reason) {
        if (application != null) {
            application.serverRejected(connection, server, reason);
        } else {
            log.warn("NATS connection '{}' does not use the server {}: {}", name, server, reason);
        }
    }

    @Override
    public void discoveredServerSkipped(Connection connection, String entry, String reason) {
        if (ServerUrls.needsEscape(entry)) {
            return; // the starter's pool takes it nevertheless
        }
        if (application != null) {
            application.discoveredServerSkipped(connection, entry, reason);
        } else {
            log.warn(
                    "NATS connection '{}' ignores the announced server {}: {}",
                    name,
                    Secrets.hideInAddress(entry),
                    reason);
        }
    }

    @Override
    public void socketWriteTimeout(Connection connection) {
        if (application != null) {
            application.socketWriteTimeout(connection);
        } else {
            log.warn("NATS connection '{}': the server took too long to read; reconnecting", name);
        }
    }
}
