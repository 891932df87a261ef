package dev.natsbroker.broker.jetstream.stream.check;

import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.runtime.RateLimiter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Enforces the rate limits in a stream's metadata. Thread-safe: it runs on the publishers' threads, where their connections can be paused. */
public final class StreamRate {
    /** A client is paused after its message, so ever new connections could otherwise exceed the limit without bound. */
    private static final long BACKLOG_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** Paused clients always keep a small backlog, which must not lock out the publishers on other servers. */
    private static final long REMOTE_BACKLOG_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private record Limit(
            StreamConfig config, PublishRate rate, @Nullable RateLimiter limiter) {}

    private final StreamContext context;
    private volatile Limit limit;

    public StreamRate(StreamContext context) {
        this.context = context;
        this.limit = limitOf(context.config(), null);
    }

    /** Counts a message, and pauses its publisher if it exceeds the limit. Returns false if it must be rejected instead. */
    public boolean admit(Message message) {
        RateLimiter limiter = currentLimiter();
        return limiter == null || admit(message, limiter);
    }

    private boolean admit(Message message, RateLimiter limiter) {
        long now = context.services().clock().nanoTime();
        MessageSender origin = message.origin();
        MessageSender client = origin != null && origin.canPause() ? origin : null;
        long backlog = limiter.backlogNanos(now);
        boolean isOverloaded = backlog > (client == null ? REMOTE_BACKLOG_NANOS_MAX : BACKLOG_NANOS_MAX);
        // Without a reply subject, nobody would learn of a rejection.
        if (isOverloaded && message.hasReply()) {
            return false;
        }
        long wait = isOverloaded ? backlog : limiter.reserve(message.bodyLength(), now);
        if (client != null && wait > 0) {
            client.pause(wait);
        }
        return true;
    }

    /** Threads that race after an update may each create a limiter; all use the last one from their next message on. */
    @SuppressWarnings("ReferenceEquality") // an update replaces the object
    private @Nullable RateLimiter currentLimiter() {
        Limit known = limit;
        StreamConfig config = context.config();
        if (known.config() != config) {
            known = limitOf(config, known);
            limit = known;
        }
        return known.limiter();
    }

    private static Limit limitOf(StreamConfig config, @Nullable Limit before) {
        PublishRate rate = new PublishRate(
                rateOf(config, Extensions.MAX_MSGS_PER_SECOND), rateOf(config, Extensions.MAX_BYTES_PER_SECOND));
        if (before != null && before.rate().equals(rate)) {
            return new Limit(config, rate, before.limiter());
        }
        return new Limit(
                config,
                rate,
                rate.equals(PublishRate.NONE) ? null : new RateLimiter(rate.msgsPerSecond(), rate.bytesPerSecond()));
    }

    private static long rateOf(StreamConfig config, String key) {
        try {
            long rate = Long.parseLong(config.metadata().getOrDefault(key, "0"));
            return rate > 0 ? rate : PublishRate.UNLIMITED;
        } catch (NumberFormatException e) {
            return PublishRate.UNLIMITED; // stored by a server that did not check the key
        }
    }
}
