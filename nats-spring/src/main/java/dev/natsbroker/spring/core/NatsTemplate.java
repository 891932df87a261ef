package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.SubjectTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Template that implements {@link NatsOperations} on one connection. Thread-safe.
 *
 * @since 0.1.0
 */
public class NatsTemplate implements NatsOperations {
    private static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final NatsConnectionFactory connectionFactory;
    private final PayloadConverters converters;
    private final Duration requestTimeout;
    private final SendObservations observations;
    private final Executor continuations;
    private volatile SendInterceptors interceptors = SendInterceptors.NONE;

    /** Creates a template with a request timeout of 5 s and no observations. */
    public NatsTemplate(NatsConnectionFactory connectionFactory, PayloadConverters converters) {
        this(connectionFactory, converters, DEFAULT_REQUEST_TIMEOUT, SendObservations.NONE);
    }

    /** Creates a template with the given {@code requestTimeout}. */
    public NatsTemplate(
            NatsConnectionFactory connectionFactory,
            PayloadConverters converters,
            Duration requestTimeout,
            SendObservations observations) {
        this(connectionFactory, converters, requestTimeout, observations, new ReplyThreads());
    }

    /** Creates a template that runs the dependent actions of its futures, which may block, on {@code continuations}. */
    public NatsTemplate(
            NatsConnectionFactory connectionFactory,
            PayloadConverters converters,
            Duration requestTimeout,
            SendObservations observations,
            Executor continuations) {
        this.connectionFactory = connectionFactory;
        this.converters = converters;
        this.requestTimeout = requestTimeout;
        this.observations = observations;
        this.continuations = continuations;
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
    public void publish(String subject, @Nullable Object payload) {
        if (observations.isNoop() && interceptors.isEmpty()) {
            OutboundMessage message = OutboundMessage.to(subject, payload, null, converters);
            Requests.publish(
                    connectionFactory.getConnection(),
                    SubjectTemplate.requireNoWildcards(subject),
                    null,
                    message.headers(),
                    message.body());
        } else {
            spec(subject, null).payload(payload).publish();
        }
    }

    @Override
    public <T> T request(String subject, @Nullable Object payload, Class<T> replyType) {
        return spec(subject, null).payload(payload).request(replyType);
    }

    @Override
    public <T> CompletableFuture<T> requestAsync(String subject, @Nullable Object payload, Class<T> replyType) {
        return spec(subject, null).payload(payload).requestAsync(replyType);
    }

    @Override
    public MessageSpec to(String subject, Object... variables) {
        return variables.length == 0
                ? spec(SubjectTemplate.expand(subject), null)
                : spec(SubjectTemplate.expand(subject, variables), subject);
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    @Override
    public MessageSpec toLiteral(String subject) {
        return spec(subject, null);
    }

    private MessageSpec spec(String subject, @Nullable String template) {
        return new DefaultMessageSpec(
                connectionFactory,
                converters,
                observations,
                interceptors,
                continuations,
                subject,
                template,
                requestTimeout);
    }

    @Override
    public <T extends @Nullable Object> T execute(ConnectionCallback<T> action) {
        try {
            return action.doWith(
                    JetStreamApi.bind(connectionFactory.getConnection(), connectionFactory.getJetStreamOptions()));
        } catch (RuntimeException e) {
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsException("Interrupted", e);
        } catch (Exception e) {
            throw new NatsException(String.valueOf(e.getMessage()), e);
        }
    }
}
