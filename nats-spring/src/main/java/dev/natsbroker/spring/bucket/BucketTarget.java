package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsTimeoutException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The target bucket of an operation. Translates the client library's exceptions into this library's.
 *
 * @param kind user-facing name of the bucket type, e.g. {@code key-value bucket}
 * @param bucket its name
 * @param stream the stream that stores it (ADR-8: {@code KV_}, ADR-20: {@code OBJ_})
 * @param connection the connection to use
 * @param options JetStream API prefix or domain, null for the default
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record BucketTarget(
        String kind,
        String bucket,
        String stream,
        Connection connection,
        @Nullable JetStreamOptions options) {
    private record Stream(String name, @Nullable String api) implements ByteTurns.Party {}

    /** Identifies the bucket among those of its connection. */
    public ByteTurns.Party party() {
        return new Stream(stream, options == null || options.isDefaultPrefix() ? null : options.getPrefix());
    }

    /** A call to the client library. */
    @FunctionalInterface
    public interface Call<T extends @Nullable Object> {
        /** Executes the call. */
        T run() throws IOException, JetStreamApiException, InterruptedException, NoSuchAlgorithmException;
    }

    /**
     * Executes the call and translates its exceptions.
     *
     * @param what description of the operation, appended to "Cannot", e.g. {@code get key 'a'}
     * @throws BucketNotFoundException if there is no such bucket
     * @throws JetStreamException if JetStream rejects the request
     * @throws NatsTimeoutException if the request times out
     * @throws NatsConnectionException if there is no connection
     */
    public <T extends @Nullable Object> T call(String what, Call<T> call) {
        try {
            return call.run();
        } catch (JetStreamApiException e) {
            throw refused(what, e);
        } catch (IOException e) {
            throw failed(what, e);
        } catch (InterruptedException e) {
            throw interrupted(what, e);
        } catch (NatsException e) {
            throw e;
        } catch (IllegalStateException e) {
            throw isConnected() ? new NatsException(failure(what) + ": " + e.getMessage(), e) : away(what, e);
        } catch (IllegalArgumentException | NoSuchAlgorithmException e) {
            throw new NatsException(failure(what) + ": " + e.getMessage(), e);
        }
    }

    private NatsException failed(String what, IOException e) {
        if (e.getCause() instanceof JetStreamApiException refusal) {
            return refused(what, refusal);
        }
        return e.getCause() instanceof InterruptedException interrupt
                ? interrupted(what, interrupt)
                : unanswered(what, e);
    }

    private NatsException interrupted(String what, InterruptedException e) {
        Thread.currentThread().interrupt();
        return new NatsException(failure(what) + ": the thread was interrupted; the outcome is unknown", e);
    }

    /** Translates an error response of the server into this library's exception. */
    public NatsException refused(String what, JetStreamApiException e) {
        return e.getApiErrorCode() == JetStreamFailures.STREAM_NOT_FOUND
                ? new BucketNotFoundException(kind, bucket, e)
                : JetStreamFailures.refused(failure(what) + ": the request", e);
    }

    /** Returns the prefix for exception messages. */
    public String failure(String what) {
        return "Cannot " + what + " in " + kind + " '" + bucket + "'";
    }

    private boolean isConnected() {
        return connection.getStatus() == Connection.Status.CONNECTED;
    }

    private NatsException away(String what, Exception e) {
        return new NatsConnectionException(
                failure(what) + ": the connection is " + connection.getStatus()
                        + "; if it was lost during the call, the outcome is unknown",
                e);
    }

    /** A missing stream has no subscribers on its subjects, which looks like an unresponsive server, so query the stream to find out. */
    private NatsException unanswered(String what, IOException e) {
        if (!isConnected()) {
            return away(what, e);
        }
        try {
            connection.jetStreamManagement(options).getStreamInfo(stream);
        } catch (JetStreamApiException refusal) {
            return refused(what, refusal);
        } catch (IOException silence) {
            return new NatsTimeoutException(
                    failure(what) + ": JetStream does not respond (" + e.getMessage()
                            + "); check that it is enabled for this account and that its API"
                            + (options == null || options.isDefaultPrefix() ? "" : " " + options.getPrefix() + ">")
                            + " is permitted",
                    e);
        }
        return new NatsTimeoutException(failure(what) + ": " + e.getMessage() + "; the outcome is unknown", e);
    }
}
