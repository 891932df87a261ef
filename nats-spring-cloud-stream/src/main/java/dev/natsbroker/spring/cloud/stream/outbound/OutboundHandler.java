package dev.natsbroker.spring.cloud.stream.outbound;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.cloud.stream.binding.CurrentInput;
import dev.natsbroker.spring.cloud.stream.binding.OutputFailures;
import dev.natsbroker.spring.cloud.stream.binding.OutputUnavailableException;
import dev.natsbroker.spring.cloud.stream.converter.ConvertedHeaders;
import dev.natsbroker.spring.cloud.stream.headers.HeaderMapper;
import dev.natsbroker.spring.core.ConnectionStoppedException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NoRespondersException;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.integration.handler.AbstractMessageHandler;
import org.springframework.integration.support.management.ManageableLifecycle;
import org.springframework.messaging.Message;
import org.springframework.util.backoff.FixedBackOff;

/** Publishes the messages of an output binding. Thread-safe. */
final class OutboundHandler extends AbstractMessageHandler implements ManageableLifecycle {
    private static final Logger log = OneLineLogger.of(OutboundHandler.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final OutboundSubject subject;
    private final PartitionKey partitionKey;
    private final boolean mapsHeaders;
    private final Publisher<?> publisher;
    private final boolean isReactive;
    private final Supplier<NatsScheduler> scheduler;
    private final HeaderMapper headers = new HeaderMapper();
    private volatile boolean running;

    /** @param isReactive whether its messages come from a flux, in which case it blocks while a stream is unavailable */
    OutboundHandler(
            OutboundSubject subject,
            PartitionKey partitionKey,
            boolean mapsHeaders,
            Publisher<?> publisher,
            boolean isReactive,
            Supplier<NatsScheduler> scheduler) {
        this.scheduler = scheduler;
        this.isReactive = isReactive;
        this.subject = subject;
        this.partitionKey = partitionKey;
        this.mapsHeaders = mapsHeaders;
        this.publisher = publisher;
    }

    /** Called by the channel of a reactive function. An exception would cancel that subscription and reach no sender. */
    @Override
    public void onNext(Message<?> message) {
        try {
            super.onNext(message);
        } catch (RuntimeException e) {
            if (!OutputFailures.note(e)) {
                log.error("A result of a reactive function is not published to '{}'", subject.destination(), e);
            }
        }
    }

    @Override
    protected void handleMessageInternal(Message<?> message) {
        String to = subject.of(message.getHeaders());
        if (CurrentInput.isInterrupted()) {
            throw new NatsException(
                    "Message to '" + to + "' is not sent: its function was interrupted, so it may not have finished");
        }
        publish(publisher, to, message);
    }

    private <S> void publish(Publisher<S> target, String to, Message<?> message) {
        S prepared = null;
        while (true) {
            try {
                if (prepared == null) {
                    prepared = target.prepare(to, headersOf(message, to), message);
                }
                target.publish(prepared, to, message);
                return;
            } catch (NatsException e) {
                if (!isUnavailable(e, message)) {
                    throw e;
                }
                if (!isReactive || e instanceof ConnectionStoppedException || !awaitRetry(to, e)) {
                    throw new OutputUnavailableException(message, to, e);
                }
            }
        }
    }

    private Headers headersOf(Message<?> message, String to) {
        if (!mapsHeaders) {
            return new Headers();
        }
        Headers mapped = headers.toNats(message.getHeaders());
        partitionKey.addTo(mapped, message);
        ConvertedHeaders.complete(mapped, message.getHeaders(), to);
        return mapped;
    }

    /** No stream responds during a leader election, but none responds to a wrong subject either, which only a message can specify. */
    private static boolean isUnavailable(NatsException failure, Message<?> message) {
        return JetStreamFailures.isTemporary(failure)
                || (failure.getCause() instanceof NoRespondersException
                        && !message.getHeaders().containsKey(BinderHeaders.TARGET_DESTINATION));
    }

    private boolean awaitRetry(String to, NatsException failure) {
        log.warn("Retrying the publish to '{}' after {}: {}", to, RETRY_INTERVAL, failure.getMessage());
        try {
            return new Retries(new FixedBackOff(RETRY_INTERVAL.toMillis()), scheduler.get()).awaitNext() && running;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public String getComponentType() {
        return "nats:outbound-channel-adapter";
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
