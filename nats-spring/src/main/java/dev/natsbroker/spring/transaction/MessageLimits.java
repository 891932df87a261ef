package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import org.apiguardian.api.API;

/**
 * Checks sizes against the limits of the server that was last connected, or else against a server's defaults. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class MessageLimits {
    private static final long DEFAULT_MAX_PAYLOAD = 1024 * 1024;
    private static final int MAX_STORED_HEADERS = 65_535;

    /** What the protocol line has besides the subject: the operation, a reply subject and two sizes. */
    private static final int REST_OF_LINE = 128;

    private final NatsConnectionFactory connections;

    /** 0 until a server has been seen. */
    private volatile long maxPayload;

    /** Creates the limits of a connection. */
    public MessageLimits(NatsConnectionFactory connections) {
        this.connections = connections;
    }

    /**
     * Checks that a server accepts the message.
     *
     * @param reserve bytes of headers that are added later
     * @throws PayloadTooLargeException if payload and headers exceed {@code max_payload}
     * @throws IllegalArgumentException if the subject is too long
     */
    public void requireFits(Message message, int reserve) {
        requireShortSubject(message.getSubject());
        long size = (long) message.getData().length + headerBytes(message) + reserve;
        long limit = limitFor(size);
        if (size > limit) {
            throw new PayloadTooLargeException(
                    "Message to '" + message.getSubject() + "' with its id and other headers", size, limit);
        }
    }

    /** The same for a message to a stream, which also limits the headers. */
    public void requireFitsStream(Message message, int reserve) {
        requireFits(message, reserve);
        int size = headerBytes(message) + reserve;
        if (size > MAX_STORED_HEADERS) {
            throw new IllegalArgumentException("Message to '" + message.getSubject() + "' has " + size
                    + " bytes of headers, but a stream stores at most " + MAX_STORED_HEADERS
                    + "; move them into the payload");
        }
    }

    /** Whether a check of this message without a reserve can wait for the first connection. */
    public boolean canWaitFor(Message message) {
        return maxPayload == 0 && (long) message.getData().length + headerBytes(message) > DEFAULT_MAX_PAYLOAD;
    }

    private static int headerBytes(Message message) {
        Headers headers = message.getHeaders();
        return headers == null ? 0 : headers.serializedLength();
    }

    private void requireShortSubject(String subject) {
        Connection connection = connections.getConnectionIfPresent();
        int line = connection == null
                ? Options.DEFAULT_MAX_CONTROL_LINE
                : connection.getOptions().getMaxControlLine();
        int size = subject.getBytes(StandardCharsets.UTF_8).length;
        if (size > line - REST_OF_LINE) {
            throw new IllegalArgumentException("Subject '" + subject + "' has " + size + " bytes, but at most "
                    + (line - REST_OF_LINE) + " fit into a protocol line; shorten it");
        }
    }

    /** Waits for the first connection only if the message needs a server that allows more than the default. */
    private long limitFor(long size) {
        Connection connection = connections.getConnectionIfPresent();
        if (connection == null && maxPayload == 0 && size > DEFAULT_MAX_PAYLOAD) {
            try {
                connection = connections.getConnection();
            } catch (NatsConnectionException e) {
                return DEFAULT_MAX_PAYLOAD;
            }
        }
        long announced = connection == null ? 0 : connection.getMaxPayload();
        if (announced > 0) {
            maxPayload = announced;
        }
        return maxPayload > 0 ? maxPayload : DEFAULT_MAX_PAYLOAD;
    }
}
