package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import java.io.IOException;
import org.apiguardian.api.API;

/**
 * Translates rejected and unanswered JetStream API requests into exceptions.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class JetStreamFailures {
    /** {@code err_code} of a stream that does not exist. */
    public static final int STREAM_NOT_FOUND = ErrorCodes.STREAM_NOT_FOUND;

    /** {@code err_code} of a consumer that does not exist. */
    public static final int CONSUMER_NOT_FOUND = ErrorCodes.CONSUMER_NOT_FOUND;

    private JetStreamFailures() {}

    /** Creates the exception for a rejected request; {@code what} starts its message. */
    public static JetStreamException refused(String what, JetStreamApiException e) {
        int code = e.getApiErrorCode();
        if (ErrorCodes.isNotEnabled(code)) {
            return new JetStreamNotEnabledException(
                    what + " failed: JetStream is not enabled for this account; enable it there", code, e);
        }
        String outcome = ErrorCodes.isStoreFailure(e) ? " may or may not have taken effect: " : " was rejected: ";
        return new JetStreamException(what + outcome + e.getErrorDescription() + " (err_code " + code + ")", code, e);
    }

    /** Creates the exception for a request without a response; {@code what} starts its message. */
    public static NatsException unanswered(String what, Connection connection, IOException e) {
        if (hasNoJetStream(connection)) {
            return notEnabled(what, e);
        }
        JetStreamOptions options = JetStreamApi.optionsOf(connection);
        String from = options.isDefaultPrefix() ? "" : " from " + options.getPrefix() + ">";
        return new NatsConnectionException(
                what + " got no response" + from + ": " + e.getMessage() + "; the connection is "
                        + connection.getStatus(),
                e);
    }

    /** Whether the same request may succeed later: there was no connection, no response or no leader, or the stream was overloaded or full. */
    public static boolean isTemporary(NatsException failure) {
        if (failure instanceof JetStreamException refused
                && failure.getCause() instanceof JetStreamApiException refusal) {
            return ErrorCodes.isTemporary(refusal.getErrorCode(), refused.getErrorCode());
        }
        return failure instanceof NatsConnectionException || failure instanceof NatsTimeoutException;
    }

    /** The server of the connection need not have JetStream itself if the requests go to another domain. */
    static boolean hasNoJetStream(Connection connection) {
        return JetStreamApi.optionsOf(connection).isDefaultPrefix()
                && connection.getStatus() == Connection.Status.CONNECTED
                && !connection.getServerInfo().isJetStreamAvailable();
    }

    static JetStreamNotEnabledException notEnabled(String what, Throwable cause) {
        return new JetStreamNotEnabledException(
                what + " failed: JetStream is not enabled on the server; start it with JetStream (nats-server -js)",
                0,
                cause);
    }
}
