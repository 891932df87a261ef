package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.trace.Trace;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures a request across two servers when the responder and the requester are connected to different servers. Passes reports from other
 * servers to local measurements, and times local clients' responses for other servers. Thread-safe.
 */
public final class SharedLatency implements AccountBridge {
    /** The length of the short name that the constructor takes. */
    public static final int NAME_LENGTH = MeasuredReplies.NAME_LENGTH;

    /** A report follows the response immediately. A leaf node that does not share the system account sends none. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Account system;
    private final String name;
    private final BrokerClock clock;
    private final ServiceResponses.Watch watch;
    private final ResponderLatency responses;
    private final AtomicBoolean listens = new AtomicBoolean();

    /** The open measurements by reply subject. */
    private final Map<String, ServiceLatency.Measurement> open = new ConcurrentHashMap<>();

    /**
     * Creates this server's part of the measurements.
     *
     * @param name a short name that is unique among the servers
     * @param responders describes clients with all known details
     */
    public SharedLatency(
            Account system, String name, RequestInfo responders, BrokerClock clock, ServiceResponses.Watch watch) {
        this.system = system;
        this.name = name;
        this.clock = clock;
        this.watch = watch;
        this.responses = new ResponderLatency(system, MeasuredReplies.suffix(name), responders, clock, watch);
    }

    /** Sets whether {@code account} exports a service with latency tracking. */
    public void configure(Account account, boolean isMeasured) {
        account.responseWatcher(isMeasured ? responses.watcherOf(account.name()) : null);
        if (isMeasured && !listens.getAndSet(true)) {
            byte[] subject = (MeasuredReplies.REPORTS + name).getBytes(StandardCharsets.US_ASCII);
            system.interest().add(new Subscription(this, subject, null, new byte[] {'l'}));
        }
    }

    /** Expects a report on the request with the reply subject {@code plain}, and returns the reply subject that requests the report. */
    String expect(String plain, ServiceLatency.Measurement measurement) {
        String reply = plain + MeasuredReplies.suffix(name);
        open.put(reply, measurement);
        return reply;
    }

    /** Discards a completed measurement. */
    void forget(String reply) {
        open.remove(reply);
    }

    /** Runs {@code task} after the report timeout. */
    void afterReportTime(Consumer<Router> task) {
        watch.at(clock.nanoTime() + REPORT_NANOS, task);
    }

    /** Handles a report. */
    @Override
    public int cross(Message report, MessageSource source, Router router, @Nullable Trace trace) {
        ResponderLatency.Reported json = GoJson.pick(report.copyPayload(), ResponderLatency.Reported.class);
        String reply = json.reply();
        // Across a gateway, the subject may be prefixed with the cluster and server names.
        ServiceLatency.Measurement measurement =
                open.get(reply.substring(Math.max(0, reply.length() - MeasuredReplies.LENGTH)));
        String responder = json.half().responder().text();
        if (measurement == null || !measurement.isOf(json.account()) || !responder.startsWith("{")) {
            return 0;
        }
        long roundTrip = GoJson.pick(responder, Responder.class).rtt;
        measurement.reported(
                new ServiceLatency.Report(responder, roundTrip, json.half().serviceNanos()), router);
        return 1;
    }

    private record Responder(long rtt) {}
}
