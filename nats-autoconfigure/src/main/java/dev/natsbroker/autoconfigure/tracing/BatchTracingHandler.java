package dev.natsbroker.autoconfigure.tracing;

import dev.natsbroker.spring.observation.ProcessContext;
import dev.natsbroker.spring.observation.TraceHeaders;
import io.micrometer.observation.Observation;
import io.micrometer.tracing.Link;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.propagation.Propagator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Links the span of a batch, which has a trace of its own, to the traces of its messages. Thread-safe. */
final class BatchTracingHandler extends PropagatingReceiverTracingObservationHandler<ProcessContext> {
    /** As many as OpenTelemetry keeps by default. */
    private static final int LINKS_MAX = 128;

    private static final Pattern TRACE_PARENT =
            Pattern.compile("[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]([0-9a-f]).*");

    BatchTracingHandler(Tracer tracer, Propagator propagator) {
        super(tracer, propagator);
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
        return context instanceof ProcessContext process && !process.getBatch().isEmpty();
    }

    @Override
    public Span.Builder customizeExtractedSpan(ProcessContext context, Span.Builder span) {
        context.getBatch().stream()
                .map(message -> TraceHeaders.get(message.getHeaders(), "traceparent"))
                .filter(Objects::nonNull)
                .distinct()
                .map(TRACE_PARENT::matcher)
                .filter(Matcher::matches)
                .limit(LINKS_MAX)
                .forEach(parent -> span.addLink(linkTo(parent)));
        return span;
    }

    private Link linkTo(Matcher parent) {
        return new Link(getTracer()
                .traceContextBuilder()
                .traceId(parent.group(1))
                .spanId(parent.group(2))
                .sampled(Integer.parseInt(parent.group(3), 16) % 2 == 1)
                .build());
    }
}
