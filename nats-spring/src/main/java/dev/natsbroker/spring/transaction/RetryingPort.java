package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.core.ConnectionStoppedException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.NoRespondersException;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.springframework.util.StringUtils;

/**
 * Sends through a template, and again after a failure that may pass. The message's id keeps a stream from storing it twice. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class RetryingPort implements MessagePort {

    /** Bytes that are kept free for the trace headers, which the template adds after the commit. */
    private static final int TRACE_RESERVE = 1024;

    private final Function<Message, Runnable> publishing;
    private final Consumer<Message> sizeCheck;
    private final NatsConnectionFactory connections;
    private final Duration timeout;

    private RetryingPort(
            Function<Message, Runnable> publishing,
            Consumer<Message> sizeCheck,
            NatsConnectionFactory connections,
            Duration timeout) {
        this.publishing = publishing;
        this.sizeCheck = sizeCheck;
        this.connections = connections;
        this.timeout = timeout;
    }

    /** Creates a port that waits until a stream has stored each message, and retries for {@code timeout} after its first failure. */
    public static RetryingPort toStreams(
            JetStreamOperations template, NatsConnectionFactory connections, Duration timeout) {
        MessageLimits limits = new MessageLimits(connections);
        return new RetryingPort(
                message -> template.to(message.getSubject())
                        .payload(message.getData())
                        .headers(message.getHeaders())::publish,
                message -> limits.requireFitsStream(message, TRACE_RESERVE),
                connections,
                timeout);
    }

    /** Creates a port for core NATS, which retries for {@code timeout} while the connection does not take a message. */
    public static RetryingPort toSubscribers(
            NatsOperations template, NatsConnectionFactory connections, Duration timeout) {
        MessageLimits limits = new MessageLimits(connections);
        return new RetryingPort(
                message -> template.to(message.getSubject())
                        .payload(message.getData())
                        .headers(message.getHeaders())::publish,
                message -> limits.requireFits(message, TRACE_RESERVE),
                connections,
                timeout);
    }

    @Override
    public void check(Message message) {
        sizeCheck.accept(message);
        // The template has rules of its own, e.g. for placeholders in the subject.
        Runnable unused = publishing.apply(message);
    }

    @Override
    public void send(Message message) throws InterruptedException {
        Runnable publish = publishing.apply(message);
        Retries retries = null;
        while (true) {
            try {
                publish.run();
                return;
            } catch (NatsException e) {
                if (retries == null) {
                    retries = new Retries(Retries.STEADY, Producers.schedulerOf(connections.getConnectionIfPresent()));
                }
                if (!mayPass(e) || retries.elapsed().compareTo(timeout) >= 0 || !retries.awaitNext()) {
                    throw e;
                }
            }
        }
    }

    private boolean mayPass(NatsException failure) {
        if (failure instanceof ConnectionStoppedException) {
            return false;
        }
        if (failure.getCause() instanceof NoRespondersException) {
            return mayBeElecting();
        }
        return JetStreamFailures.isTemporary(failure);
    }

    /** On a single server, a stream that does not respond does not exist. */
    private boolean mayBeElecting() {
        Connection connection = connections.getConnectionIfPresent();
        return connection != null
                && StringUtils.hasLength(connection.getServerInfo().getCluster());
    }
}
