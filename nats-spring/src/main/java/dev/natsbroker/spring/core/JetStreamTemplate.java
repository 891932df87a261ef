package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.pull.ConsumerFetch;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.SubjectTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.BaseConsumeOptions;
import io.nats.client.JetStreamApiException;
import io.nats.client.PullRequestOptions;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Template that implements {@link JetStreamOperations} on one connection. Thread-safe.
 *
 * @since 0.1.0
 */
public class JetStreamTemplate implements JetStreamOperations {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEFAULT_DELIVERY_TIMEOUT = Duration.ofMinutes(2);

    private final NatsConnectionFactory connectionFactory;
    private final PayloadConverters converters;
    private final Duration timeout;
    private final StreamSender sender;
    private final AtomicInteger fetches = new AtomicInteger();
    private volatile SendInterceptors interceptors = SendInterceptors.NONE;

    /** Creates a template with a timeout of 5 s for blocking publishes and two minutes for asynchronous ones, and no observations. */
    public JetStreamTemplate(NatsConnectionFactory connectionFactory, PayloadConverters converters) {
        this(connectionFactory, converters, DEFAULT_TIMEOUT, SendObservations.NONE);
        sender.deliveryTimeout(DEFAULT_DELIVERY_TIMEOUT);
    }

    /** Creates a template with the given {@code timeout} for publish acknowledgements. */
    public JetStreamTemplate(
            NatsConnectionFactory connectionFactory,
            PayloadConverters converters,
            Duration timeout,
            SendObservations observations) {
        this(connectionFactory, converters, timeout, observations, new ReplyThreads());
    }

    /** Creates a template that runs the dependent actions of its futures, which may block, on {@code continuations}. */
    public JetStreamTemplate(
            NatsConnectionFactory connectionFactory,
            PayloadConverters converters,
            Duration timeout,
            SendObservations observations,
            Executor continuations) {
        this.connectionFactory = connectionFactory;
        this.converters = converters;
        this.timeout = timeout;
        this.sender = new StreamSender(connectionFactory, timeout, observations, continuations);
    }

    /**
     * Sets how long an asynchronous publish is repeated while its stream or the connection is unavailable, unless it has a
     * {@linkplain StreamMessageSpec#timeout timeout of its own}. The default is two minutes, or else the timeout given to the constructor.
     *
     * @since 0.5.0
     */
    public void setDeliveryTimeout(Duration deliveryTimeout) {
        if (deliveryTimeout.isNegative() || deliveryTimeout.isZero()) {
            throw new IllegalArgumentException(
                    "The delivery timeout is " + deliveryTimeout + ", but must be more than 0");
        }
        sender.deliveryTimeout(deliveryTimeout);
    }

    /**
     * Sets the interceptors, which run in the order of the list; none by default. With Spring Boot, an auto-configured template has the
     * application's beans.
     *
     * @since 0.11.0
     */
    public void setSendInterceptors(List<? extends SendInterceptor> interceptors) {
        useSendInterceptors(SendInterceptors.of(interceptors));
    }

    /**
     * Sets interceptors that may be looked up later.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void useSendInterceptors(SendInterceptors interceptors) {
        this.interceptors = interceptors;
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public boolean hasSendInterceptors() {
        return !interceptors.isEmpty();
    }

    @Override
    public PublishAck publish(String subject, @Nullable Object payload) {
        return spec(subject, null).payload(payload).publish();
    }

    @Override
    public CompletableFuture<PublishAck> publishAsync(String subject, @Nullable Object payload) {
        return spec(subject, null).payload(payload).publishAsync();
    }

    @Override
    public StreamMessageSpec to(String subject, Object... variables) {
        return spec(SubjectTemplate.expand(subject, variables), variables.length == 0 ? null : subject);
    }

    private StreamMessageSpec spec(String subject, @Nullable String template) {
        return new DefaultStreamMessageSpec(sender, converters, interceptors, subject, template);
    }

    @Override
    public void resumeKey(String key) {
        sender.resumeKey(key);
    }

    @Override
    public AtomicBatch atomicBatch() {
        return new DefaultAtomicBatch(connectionFactory, converters, interceptors, timeout, sender.continuing());
    }

    @Override
    public <T> List<ReceivedMessage<T>> fetch(
            String stream, String consumer, int maxMessages, Duration maxWait, Class<T> type) {
        PullRequestOptions request = pullRequest(maxMessages, maxWait);
        return execute(connection -> {
            List<ReceivedMessage<T>> received = new ArrayList<>();
            new ConsumerFetch(connection, consumer, fetches.getAndIncrement(), connectionFactory.getClock())
                    .from(stream, request)
                    .forEach(message -> received.add(new ReceivedMessage<>(message, converters, type)));
            return received;
        });
    }

    private static PullRequestOptions pullRequest(int maxMessages, Duration maxWait) {
        PullRequestOptions.Builder request =
                PullRequestOptions.builder(maxMessages < 1 ? BaseConsumeOptions.DEFAULT_MESSAGE_COUNT : maxMessages);
        if (maxWait.isZero()) {
            return request.noWait().build();
        }
        if (maxWait.toMillis() < 1000) {
            throw new IllegalArgumentException("maxWait is " + maxWait
                    + ", but must be 1 s or more, or 0 for the messages that are there already");
        }
        return request.expiresIn(maxWait).build();
    }

    @Override
    public RedriveStatus redrive(String stream, Redrive redrive) {
        RedriveRequest.requireName(stream);
        List<Partitioning> known = connectionFactory
                .producerOf(connectionFactory.getConnection())
                .partitions()
                .routes()
                .all();
        Redrive adapted = execute(connection -> new PartitionRedrive(connection, stream, known).adapt(redrive));
        return execute(RedriveRequest.start(stream, adapted, timeout));
    }

    @Override
    public RedriveStatus redriveStatus(String stream) {
        return execute(RedriveRequest.status(stream, timeout));
    }

    @Override
    public RedriveStatus cancelRedrive(String stream) {
        return execute(RedriveRequest.cancel(stream, timeout));
    }

    @Override
    public <T extends @Nullable Object> T execute(ConnectionCallback<T> action) {
        try {
            return action.doWith(
                    JetStreamApi.bind(connectionFactory.getConnection(), connectionFactory.getJetStreamOptions()));
        } catch (RuntimeException e) {
            throw e;
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("A request to JetStream", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsException("Interrupted", e);
        } catch (Exception e) {
            throw new JetStreamException("JetStream request failed: " + e.getMessage(), 0, e);
        }
    }
}
