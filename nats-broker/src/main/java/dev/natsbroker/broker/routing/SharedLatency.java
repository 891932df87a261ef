package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.trace.Trace;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Lets two servers measure a request together, if its responder is connected to another server than its requester. Takes the reports of
 * other servers to the measurements here, and has the responses of clients here timed for others. Thread-safe.
 */
public final class SharedLatency implements AccountBridge {
    /** The length of the short name that the constructor takes. */
    public static final int NAME_LENGTH = MeasuredReplies.NAME_LENGTH;

    /** A report follows the response at once. None comes from a leaf node that does not share the system account. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Account system;
    private final String name;
    private final BrokerClock clock;
    private final ServiceResponses.Watch watch;
    private final ResponderLatency responses;
    private final AtomicBoolean listens = new AtomicBoolean();

    /** By their reply subjects. */
    private final Map<String, ServiceLatency.Measurement> open = new ConcurrentHashMap<>();

    /**
     * The part of one server.
     *
     * @param name a short name that no other server has
     * @param responders describes clients with all that is known of them
     */
    public SharedLatency(
            Account system, String name, RequestInfo responders, BrokerClock clock, ServiceResponses.Watch watch) {
        this.system = system;
        this.name = name;
        this.clock = clock;
        this.watch = watch;
        this.responses = new ResponderLatency(system, MeasuredReplies.suffix(name), responders, clock, watch);
    }

    /** Says whether {@code account} exports a service that is measured. */
    public void configure(Account account, boolean isMeasured) {
        account.responseWatcher(isMeasured ? responses.watcherOf(account.name()) : null);
        if (isMeasured && !listens.getAndSet(true)) {
            byte[] subject = (MeasuredReplies.REPORTS + name).getBytes(StandardCharsets.US_ASCII);
            system.interest().add(new Subscription(this, subject, null, new byte[] {'l'}));
        }
    }

    /** Expects a report on the request with the reply subject {@code plain}, and returns the subject that asks for one. */
    String expect(String plain, ServiceLatency.Measurement measurement) {
        String reply = plain + MeasuredReplies.suffix(name);
        open.put(reply, measurement);
        return reply;
    }

    /** The measurement has ended. */
    void forget(String reply) {
        open.remove(reply);
    }

    /** Runs {@code task} when a report would have come. */
    void afterReportTime(Consumer<Router> task) {
        watch.at(clock.nanoTime() + REPORT_NANOS, task);
    }

    /** Takes a report. */
    @Override
    public int cross(Message report, MessageSource source, Router router, @Nullable Trace trace) {
        int payload = report.bodyOffset() + report.headersLength();
        JsonNode json;
        try {
            json = GoJson.tree(Arrays.copyOfRange(report.buffer(), payload, report.bodyOffset() + report.bodyLength()));
        } catch (JacksonException e) {
            return 0; // not from a server
        }
        String reply = json.path("req_id").asString("");
        // Behind a gateway, the names of cluster and server may stand before it.
        ServiceLatency.Measurement measurement =
                open.get(reply.substring(Math.max(0, reply.length() - MeasuredReplies.LENGTH)));
        JsonNode responder = json.path("m2").path("responder");
        if (measurement == null || !measurement.isOf(json.path("account").asString("")) || !responder.isObject()) {
            return 0;
        }
        measurement.reported(
                new ServiceLatency.Report(
                        GoJson.compactText(responder),
                        responder.path("rtt").asLong(0),
                        json.path("m2").path("service").asLong(0)),
                router);
        return 1;
    }
}
