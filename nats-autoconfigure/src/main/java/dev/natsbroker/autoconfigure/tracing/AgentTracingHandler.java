package dev.natsbroker.autoconfigure.tracing;

import dev.natsbroker.spring.observation.ProcessContext;
import dev.natsbroker.spring.observation.SendContext;
import dev.natsbroker.spring.observation.TraceHeaders;
import dev.natsbroker.spring.outbox.TraceScope;
import io.micrometer.observation.Observation;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.TracingObservationHandler;
import io.nats.client.impl.Headers;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of Micrometer's tracing handlers for NATS observations, whose spans OpenTelemetry's Java agent creates already. It only
 * carries the trace where the agent cannot follow it, such as to the threads of a listener. Thread-safe.
 */
final class AgentTracingHandler implements TracingObservationHandler<Observation.Context>, TraceScope {
    private static final ThreadLocal<Deque<Scope>> SCOPES = ThreadLocal.withInitial(ArrayDeque::new);

    private final TextMapPropagator propagator;

    AgentTracingHandler(TextMapPropagator propagator) {
        this.propagator = propagator;
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof SendContext || context instanceof ProcessContext;
    }

    @Override
    public void onStart(Observation.Context context) {
        getTracingContext(context); // the handler of the meters requires one
        context.put(Context.class, traceOf(context));
    }

    private Context traceOf(Observation.Context context) {
        Context current = Context.current();
        if (context instanceof SendContext send && send.getCarrier() != null) {
            Headers headers = send.getCarrier();
            propagator.inject(current, headers, TraceHeaders::put);
        } else if (context instanceof ProcessContext process
                && process.getCarrier() != null
                && process.getBatch().isEmpty()
                && !hasSpan(current)) {
            return propagator.extract(current, process.getCarrier().getHeaders(), new HeaderGetter());
        }
        return current;
    }

    /** On the thread that has received the message, the agent's own span is current. */
    private static boolean hasSpan(Context context) {
        return Span.fromContext(context).getSpanContext().isValid();
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // onScopeClosed closes it
    public void onScopeOpened(Observation.Context context) {
        SCOPES.get().push(context.<Context>getRequired(Context.class).makeCurrent());
    }

    @Override
    public void onScopeClosed(Observation.Context context) {
        Scope innermost = SCOPES.get().poll();
        if (innermost != null) {
            innermost.close();
        }
    }

    @Override
    public <T> T within(Headers headers, Supplier<T> sending) {
        return propagator
                .extract(Context.root(), headers, new HeaderGetter())
                .wrapSupplier(sending)
                .get();
    }

    @Override
    public void onEvent(Observation.Event event, Observation.Context context) {}

    @Override
    public void onError(Observation.Context context) {}

    @Override
    public Tracer getTracer() {
        return Tracer.NOOP;
    }

    private static final class HeaderGetter implements TextMapGetter<Headers> {
        @Override
        @SuppressWarnings("deprecation") // earlier versions of the API require it
        public Iterable<String> keys(Headers headers) {
            return headers == null ? List.of() : headers.keySet();
        }

        @Override
        public @Nullable String get(@Nullable Headers headers, String name) {
            return TraceHeaders.get(headers, name);
        }
    }
}
