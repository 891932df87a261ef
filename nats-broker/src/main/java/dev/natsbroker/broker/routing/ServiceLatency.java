package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the latency of an exported service and publishes the measurements in the exporting account: the service time, and the network time to
 * the requester and to the responder. Thread-safe.
 *
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-3.md">ADR-3</a>
 */
public final class ServiceLatency {
    private static final String TYPE = "io.nats.server.metric.v1.service_latency";
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int ABANDONED = 408;
    static final int UNAVAILABLE = 503;
    private static final int TIMEOUT = 504;

    private final Account exporter;
    private final String subject;
    private final BrokerClock clock;
    private final LatencySampling sampling;
    private final RequestInfo responders;
    private final @Nullable SharedLatency shared;
    private final Supplier<String> ids;

    /**
     * Creates the latency tracker of one service.
     *
     * @param subject the subject on which measurements are published
     * @param samplingPercent the percentage of requests to sample; 0 for those with tracing headers
     * @param responders describes clients with all known details
     * @param shared collects measurements from the responders' servers; null if there are no other servers
     * @param ids generates unique IDs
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

    /** Begins to measure a {@code request} from the account {@code importer}, or returns null if it is not sampled. */
    @Nullable
    Measurement begin(Message request, Account importer, String requester, Router router) {
        Map<String, List<String>> trace = sampling.choose(request);
        if (trace == null) {
            return null;
        }
        MessageSender origin = request.origin();
        Measurement measurement =
                new Measurement(importer, requester, origin == null ? 0 : origin.roundTripNanos(), trace);
        if (request.hasReply()) {
            int from = request.replyOffset();
            measurement.awaitedAt(Arrays.copyOfRange(request.buffer(), from, from + request.replyLength()), router);
        }
        return measurement;
    }

    /** Reports a request without a reply subject, if it is sampled. */
    void reject(Message request, Account importer, String requester, Router router) {
        Measurement measurement = begin(request, importer, requester, router);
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
     * The measurement of the responder's server.
     *
     * @param responder the description of the responder in JSON
     */
    record Report(String responder, long roundTripNanos, long serviceNanos) {}

    /** The measurement of one request. */
    final class Measurement {
        private final Account importer;
        private final String requester;
        private final long requesterNanos;
        private final Map<String, List<String>> trace;
        private final long beganNanos = clock.nanoTime();
        private final Instant began = clock.now();
        private final AtomicBoolean isPublished = new AtomicBoolean();
        private long handedOverNanos = beganNanos;

        /** The reply subject with which a report was requested; null if none was requested. */
        private volatile @Nullable String reply;

        /** The report and the response arrive on different connections, in any order. */
        private volatile @Nullable Report report;

        /** The time from forwarding the request until a response from another server; negative until then. */
        private volatile long awayNanos = -1;

        /** The requester's reply subject, if it had subscribed to it when it asked. */
        private volatile byte @Nullable [] inbox;

        private Measurement(Account importer, String requester, long requesterNanos, Map<String, List<String>> trace) {
            this.importer = importer;
            this.requester = requester;
            this.requesterNanos = requesterNanos;
            this.trace = trace;
        }

        private void awaitedAt(byte[] subject, Router router) {
            inbox = isHeard(subject, router) ? subject : null;
        }

        private boolean isHeard(byte[] subject, Router router) {
            return Router.hasInterest(subject, 0, subject.length, router.cacheOf(importer));
        }

        /** Reports a request whose requester has unsubscribed since, and returns whether it has. */
        private boolean reportsAbandoned(Router router) {
            byte[] awaited = inbox;
            boolean hasLeft = awaited != null && !isHeard(awaited, router);
            if (hasLeft) {
                failed(ABANDONED, router);
            }
            return hasLeft;
        }

        /** Whether the service belongs to this account; a client of another account that saw the request is not a responder. */
        boolean isOf(String account) {
            return exporter.name().equals(account);
        }

        /** Records that the request was forwarded to the service. */
        void handedOver() {
            handedOverNanos = clock.nanoTime();
        }

        /** The reply subject that replaces {@code plain}; if the responder may be remote, it requests a report from the responder's server. */
        byte[] replyFor(byte[] plain) {
            if (shared == null) {
                return plain;
            }
            String asking = shared.expect(new String(plain, StandardCharsets.US_ASCII), this);
            reply = asking;
            return asking.getBytes(StandardCharsets.US_ASCII);
        }

        /** Records the service's response. */
        void answered(Message response, MessageSource source, Router router) {
            if (reportsAbandoned(router)) {
                return;
            }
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

        /** Records the report of the responder's server. */
        void reported(Report half, Router router) {
            report = half;
            long nanos = awayNanos;
            if (nanos >= 0) {
                succeeded(half, nanos, router);
            }
        }

        /** @param nanos the time from forwarding to the response; the part not spent by the responder was spent between servers */
        private void succeeded(@Nullable Report half, long nanos, Router router) {
            long handOver = handedOverNanos - beganNanos;
            long total = requesterNanos + handOver + nanos;
            if (half == null) {
                publish(router, OK, "", null, nanos, handOver, total);
            } else {
                long between = Math.max(0, nanos - half.serviceNanos() - half.roundTripNanos());
                publish(router, OK, "", new RawJson(half.responder()), half.serviceNanos(), handOver + between, total);
            }
        }

        /** Records that the time for a response has passed. */
        void timedOut(Router router) {
            if (!reportsAbandoned(router)) {
                failed(TIMEOUT, router);
            }
        }

        /** Records that the request got no response. */
        void failed(int status, Router router) {
            String text = switch (status) {
                case BAD_REQUEST -> "Bad Request";
                case ABANDONED -> "Request Timeout";
                case TIMEOUT -> "Service Timeout";
                default -> "Service Unavailable";
            };
            publish(router, status, text, null, 0, 0, 0);
        }

        private void publish(
                Router router,
                int status,
                String description,
                @Nullable RawJson responder,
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
            JsonObject json = new JsonObject()
                    .with("type", TYPE)
                    .with("id", ids.get())
                    .with("timestamp", clock.now())
                    .with("status", status)
                    .withNonEmpty("description", description)
                    .with("requestor", new RawJson(requester))
                    .withNonNull("responder", responder)
                    .withNonNull("header", trace.isEmpty() ? null : trace)
                    .with("start", began.minusNanos(requesterNanos))
                    .with("service", service)
                    .with("system", system)
                    .with("total", total);
            ServiceLatency.publish(subject, GoJson.compactText(json), exporter, router);
        }
    }
}
