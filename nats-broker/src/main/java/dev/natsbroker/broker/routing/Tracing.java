package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.trace.Trace;
import dev.natsbroker.broker.trace.TraceHeaders;
import dev.natsbroker.broker.trace.TraceReports;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Starts the traces of inbound messages on one event loop, which owns it. */
public final class Tracing {
    private final Router router;
    private final RandomGenerator random;
    private final OutboundMessage disabled = new OutboundMessage();
    private volatile @Nullable TraceReports reports;

    Tracing(Router router, RandomGenerator random) {
        this.router = router;
        this.random = random;
    }

    /** Sets the publisher of trace events, before connections are accepted. May be called on any thread. */
    public void reportTo(TraceReports publisher) {
        reports = publisher;
    }

    /** Whether a message that enters the account of {@code matchCache} requests a trace. */
    public static boolean isAskedFor(Message message, MatchCache matchCache) {
        return message.headersLength() > 0
                && TraceHeaders.askForTrace(message, matchCache.account().tracing() != null);
    }

    /** Whether a client message that requests a trace is sampled; the account may trace only a percentage. */
    public boolean isSampled(Message message, MatchCache matchCache) {
        TraceOptions options = matchCache.account().tracing();
        return options == null
                || TraceHeaders.askForTrace(message, false)
                || random.nextInt(TraceOptions.ALL) < options.samplingPercent();
    }

    /** A copy of {@code message} that no server traces; valid until the next call. */
    public Message disabled(Message message) {
        return TraceHeaders.DISABLE.copy(message, disabled);
    }

    void sweep() {
        disabled.forgetOrigin();
    }

    /** Starts the trace of a message that requests one; returns null if a reload has just removed the destination. */
    public @Nullable Trace begin(Message message, MatchCache matchCache, TracedConnection from) {
        byte[] destination = TraceHeaders.destination(message);
        TraceOptions options = matchCache.account().tracing();
        if (destination == null && options != null) {
            destination = options.destination().getBytes(StandardCharsets.UTF_8);
        }
        TraceReports publisher = reports;
        return destination == null || publisher == null
                ? null
                : new Trace(message, from, matchCache.account(), destination, publisher);
    }

    /** Whether a trace that was begun may go on. If not, its message continues as {@link #disabled}, unless it is only traced. */
    public boolean accepts(Trace trace) {
        String origin = trace.originAccount();
        if (!origin.isEmpty()) {
            Objects.requireNonNull(reports).rejectOrigin(origin);
        }
        return origin.isEmpty();
    }

    /** Traces and publishes a message from a route or gateway; the origin server has already checked and mapped it. */
    public void publish(Message message, MatchCache matchCache, MessageSource source, TracedConnection from) {
        Trace trace = begin(message, matchCache, from);
        if (trace == null) {
            router.publish(message, matchCache, source, null);
        } else if (accepts(trace)) {
            router.publish(message, matchCache, source, trace);
            trace.end();
        } else if (!trace.isOnly()) {
            router.publish(disabled(message), matchCache, source, null);
        }
    }
}
