package dev.natsbroker.broker.system;

import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.trace.Trace;
import dev.natsbroker.broker.trace.TraceHeaders;
import dev.natsbroker.broker.trace.TraceReports;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** Writes message trace reports off the event loops, and publishes them. Thread-safe. */
final class TraceReporter implements TraceReports {
    /** Clients can request traces faster than reports are written. */
    private static final long WAITING_BYTES_MAX = 32L << 20;

    private static final int LOGGED_LENGTH = 256;

    private final ServerIdentity server;
    private final SystemContext context;
    private final AtomicLong waitingBytes = new AtomicLong();

    TraceReporter(SystemContext context, ServerIdentity server) {
        this.context = context;
        this.server = server;
    }

    @Override
    public Instant now() {
        return context.view().now();
    }

    @Override
    public void publish(Trace trace) {
        if (!TraceHeaders.isUsable(trace.destination())) {
            return;
        }
        if (waitingBytes.get() > WAITING_BYTES_MAX) {
            dropped(trace, "more than " + WAITING_BYTES_MAX + " bytes of reports are waiting; trace fewer messages");
            return;
        }
        long weight = trace.weight();
        waitingBytes.addAndGet(weight);
        context.lane().execute(() -> {
            waitingBytes.addAndGet(-weight);
            send(trace);
        });
    }

    @Override
    public void rejectOrigin(String account) {
        String text = "Message tracing disabled because of header " + Subjects.quote(TraceHeaders.ORIGIN_ACCOUNT)
                + " with value="
                + Subjects.quote(account.substring(0, Math.min(account.length(), LOGGED_LENGTH)));
        context.log().refused(Level.ERROR, RefusalCause.TRACE_DROPPED.of(text));
    }

    private void send(Trace trace) {
        Publisher publisher = context.publishers().apply(trace.account());
        if (!publisher.hasInterest(trace.destination(), 0, trace.destination().length)) {
            return;
        }
        Encoding encoding = Encoding.accepted(trace.acceptedEncoding());
        OutboundMessage report = new OutboundMessage()
                .to(trace.destination())
                .body(encoding.headers(), encoding.encode(trace.report(server)));
        int size = report.view().bodyLength();
        int max = context.view().options().limits().maxPayloadBytes();
        if (size > max) { // an oversized report would not cross a leaf node connection
            dropped(trace, "it has " + size + " bytes and max_payload is " + max + "; send Accept-Encoding: gzip");
        } else {
            publisher.publish(report);
        }
    }

    private void dropped(Trace trace, String why) {
        String account = trace.account().name();
        String text = "Dropped the report on a traced message of account " + Subjects.quote(account) + ": " + why;
        context.log().refused(Level.WARN, RefusalCause.TRACE_DROPPED.of(text).in(account));
    }
}
