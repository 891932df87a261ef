package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Measures a service that accounts share, and publishes what it has measured in the account that exports it: how long the service took, and the
 * way to the requester and to the service. Thread-safe.
 *
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-3.md">ADR-3</a>
 */
public final class ServiceLatency {
    private static final String TYPE = "io.nats.server.metric.v1.service_latency";
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    static final int UNAVAILABLE = 503;
    static final int TIMEOUT = 504;

    private final Account exporter;
    private final String subject;
    private final BrokerClock clock;
    private final LatencySampling sampling;
    private final RequestInfo responders;
    private final @Nullable SharedLatency shared;
    private final Supplier<String> ids;

    /**
     * Measurements of one service.
     *
     * @param subject where they are published
     * @param samplingPercent the share of the requests; 0 for those that are traced
     * @param responders describes clients with all that is known of them
     * @param shared has the servers of responders take part; null where there are none
     * @param ids makes unique ids
     */
    public ServiceLatency(
            Account exporter,
            String subject,
            int samplingPercent,
            RequestInfo responders,
            @Nullable SharedLatency shared,
            BrokerClock clock,
            RandomGenerator random,
            Supplier<String> ids) {
        this.exporter = exporter;
        this.subject = subject;
        this.clock = clock;
        this.sampling = new LatencySampling(samplingPercent, random);
        this.responders = responders;
        this.shared = shared;
        this.ids = ids;
    }

    /** Begins to measure {@code request}, or returns null if it is not chosen. */
    @Nullable
    Measurement begin(Message request, String requester) {
        LatencySampling.Trigger trigger = sampling.choose(request);
        MessageSender origin = request.origin();
        return trigger == null
                ? null
                : new Measurement(requester, origin == null ? 0 : origin.roundTripNanos(), trigger);
    }

    /** Reports a request that names no subject for its response, if it is chosen. */
    void refuse(Message request, String requester, Router router) {
        Measurement measurement = begin(request, requester);
        if (measurement != null) {
            measurement.failed(BAD_REQUEST, router);
        }
    }

    /** Publishes {@code json} as a message of the server. */
    static void publish(String subject, String json, Account account, Router router) {
        OutboundMessage message = new OutboundMessage()
                .to(subject.getBytes(StandardCharsets.UTF_8))
                .body(new byte[0], json.getBytes(StandardCharsets.UTF_8));
        router.publish(message.view(), router.cacheOf(account), MessageSource.SYSTEM);
    }

    /**
     * What the server of a responder has measured.
     *
     * @param responder its description in JSON
     */
    record Report(String responder, long roundTripNanos, long serviceNanos) {}

    /** One request. */
    final class Measurement {
        private final String requester;
        private final long requesterNanos;
        private final LatencySampling.Trigger trigger;
        private final long beganNanos = clock.nanoTime();
        private final Instant began = clock.now();
        private final AtomicBoolean isPublished = new AtomicBoolean();
        private long handedOverNanos = beganNanos;

        /** The reply subject by which it has asked for a report; null if it has not. */
        private volatile @Nullable String reply;

        /** Report and response come on different connections, in any order. */
        private volatile @Nullable Report report;

        /** From the hand-over to a response of another server; negative before that. */
        private volatile long awayNanos = -1;

        private Measurement(String requester, long requesterNanos, LatencySampling.Trigger trigger) {
            this.requester = requester;
            this.requesterNanos = requesterNanos;
            this.trigger = trigger;
        }

        /** Whether the service belongs to this account; a client of another one that has seen the request is no responder. */
        boolean isOf(String account) {
            return exporter.name().equals(account);
        }

        /** The request is on its way to the service. */
        void handedOver() {
            handedOverNanos = clock.nanoTime();
        }

        /** The reply subject in place of {@code plain}: it asks the responder's server for its half, where there may be one. */
        byte[] replyFor(byte[] plain) {
            if (shared == null) {
                return plain;
            }
            String asking = shared.expect(new String(plain, StandardCharsets.US_ASCII), this);
            reply = asking;
            return asking.getBytes(StandardCharsets.US_ASCII);
        }

        /** The service has responded. */
        void answered(Message response, MessageSource source, Router router) {
            long nanos = Math.max(0, clock.nanoTime() - handedOverNanos);
            MessageSender responder = response.origin();
            if (responder != null) {
                long roundTrip = responder.roundTripNanos();
                long service = Math.max(0, nanos - roundTrip);
                succeeded(
                        new Report(responders.json(responder, null), roundTrip, service), roundTrip + service, router);
            } else if (shared == null || reply == null || source.kind() == ConnectionKind.SYSTEM) {
                succeeded(null, nanos, router);
            } else {
                awayNanos = nanos;
                Report known = report;
                if (known == null) {
                    shared.afterReportTime(later -> succeeded(report, nanos, later));
                } else {
                    succeeded(known, nanos, router);
                }
            }
        }

        /** The server of the responder has sent its half. */
        void reported(Report half, Router router) {
            report = half;
            long nanos = awayNanos;
            if (nanos >= 0) {
                succeeded(half, nanos, router);
            }
        }

        /** @param nanos from the hand-over to the response; what the responder has not used of it was spent between servers */
        private void succeeded(@Nullable Report half, long nanos, Router router) {
            long handOver = handedOverNanos - beganNanos;
            long total = requesterNanos + handOver + nanos;
            if (half == null) {
                publish(router, OK, "", "", nanos, handOver, total);
            } else {
                long between = Math.max(0, nanos - half.serviceNanos() - half.roundTripNanos());
                publish(
                        router,
                        OK,
                        "",
                        ",\"responder\":" + half.responder(),
                        half.serviceNanos(),
                        handOver + between,
                        total);
            }
        }

        /** There was no response. */
        void failed(int status, Router router) {
            String text = switch (status) {
                case BAD_REQUEST -> "Bad Request";
                case TIMEOUT -> "Service Timeout";
                default -> "Service Unavailable";
            };
            publish(router, status, ",\"description\":\"" + text + '"', "", 0, 0, 0);
        }

        private void publish(
                Router router,
                int status,
                String description,
                String responder,
                long service,
                long system,
                long total) {
            if (isPublished.getAndSet(true)) {
                return;
            }
            String asking = reply;
            if (shared != null && asking != null) {
                shared.forget(asking);
            }
            String header = trigger == LatencySampling.NONE
                    ? ""
                    : ",\"header\":{" + GoJson.compactText(trigger.name()) + ":[" + GoJson.compactText(trigger.value())
                            + "]}";
            String json = "{\"type\":\"" + TYPE + "\",\"id\":\"" + ids.get() + "\",\"timestamp\":"
                    + GoJson.compactText(GoJson.text(clock.now())) + ",\"status\":" + status + description
                    + ",\"requestor\":" + requester + responder + header + ",\"start\":"
                    + GoJson.compactText(GoJson.text(began.minusNanos(requesterNanos))) + ",\"service\":" + service
                    + ",\"system\":" + system + ",\"total\":" + total + '}';
            ServiceLatency.publish(subject, json, exporter, router);
        }
    }
}
