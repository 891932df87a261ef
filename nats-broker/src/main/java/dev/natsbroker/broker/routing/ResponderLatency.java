package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.ResponseWatcher;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.time.Instant;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The responder's half of a latency measurement: times local clients' responses to measured requests from other servers, and reports the
 * result to those servers. Thread-safe.
 */
final class ResponderLatency {
    /** Bounds the requests that never get a response: a request is evicted after this many later ones. */
    private static final int WAITING_MAX = 1 << 15;

    /** What the requester's server gets. */
    record Reported(
            String account,
            @JsonName("req_id") String reply,
            @JsonName("m2") Half half) {}

    record Half(int status, RawJson responder, Instant start, long serviceNanos, long systemNanos, long totalNanos) {}

    private final Account system;
    private final String ownSuffix;
    private final RequestInfo responders;
    private final BrokerClock clock;
    private final ServiceResponses.Watch publishing;
    private final Map<String, Long> deliveredNanos = new ConcurrentHashMap<>();
    private final Queue<String> byAge = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queued = new AtomicInteger();

    /** @param ownSuffix the suffix of this server's reply subjects, whose requests it measures end to end */
    ResponderLatency(
            Account system,
            String ownSuffix,
            RequestInfo responders,
            BrokerClock clock,
            ServiceResponses.Watch publishing) {
        this.system = system;
        this.ownSuffix = ownSuffix;
        this.responders = responders;
        this.clock = clock;
        this.publishing = publishing;
    }

    /** The watcher for the clients of the given account. */
    ResponseWatcher watcherOf(String account) {
        return new ResponseWatcher() {
            @Override
            public void delivered(Message request) {
                String reply = MeasuredReplies.read(request.buffer(), request.replyOffset(), request.replyLength());
                if (reply != null && !reply.endsWith(ownSuffix)) {
                    begin(reply);
                }
            }

            @Override
            public void published(Message message) {
                String reply =
                        MeasuredReplies.read(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
                Long began = reply == null ? null : deliveredNanos.remove(reply);
                MessageSender responder = message.origin();
                if (reply != null && began != null && responder != null) {
                    report(account, reply, responder, clock.nanoTime() - began);
                }
            }
        };
    }

    private void begin(String reply) {
        if (deliveredNanos.putIfAbsent(reply, clock.nanoTime()) == null) {
            byAge.add(reply);
            if (queued.getAndUpdate(count -> Math.min(count + 1, WAITING_MAX)) == WAITING_MAX) {
                deliveredNanos.remove(byAge.remove());
            }
        }
    }

    private void report(String account, String reply, MessageSender responder, long nanos) {
        long roundTrip = responder.roundTripNanos();
        long service = Math.max(0, nanos - roundTrip);
        RawJson client = new RawJson(responders.json(responder, null));
        Half half = new Half(200, client, clock.now().minusNanos(nanos), service, 0, service + roundTrip);
        String json = GoJson.compactText(new Reported(account, reply, half));
        publishing.at(
                clock.nanoTime(),
                router -> ServiceLatency.publish(MeasuredReplies.reportsOf(reply), json, system, router));
    }
}
