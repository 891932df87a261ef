package dev.natsbroker.broker.trace;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryDenial;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.StreamOutcome;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The trace events of one message on this server. Owned by the thread that routes the message; streams add their events from their lanes, and
 * the last one to finish publishes the report.
 *
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-41.md">ADR-41</a>
 */
public final class Trace {
    private static final Set<String> YES = Set.of("1", "true", "on");

    /** The approximate heap size of an event. */
    private static final int EVENT_BYTES = 512;

    private final TraceReports reports;
    private final Account account;
    private final byte[] destination;
    /** Whether the destination comes from the account's configuration rather than from the publisher. */
    private final boolean isOfAccount;

    private final Map<String, List<String>> headers;
    private final int headersLength;
    private final int size;
    private final boolean isOnly;
    private final String hop;
    private final JsonObject ingress;
    private final Queue<JsonObject> events = new ConcurrentLinkedQueue<>();

    /** Counts the routing, plus the streams that have not reported their outcome yet. */
    private final AtomicInteger unfinished = new AtomicInteger(1);

    private int hops;

    /** Begins the trace of a message that {@code from} has published in {@code account}; the caller must call {@link #end}. */
    public Trace(Message message, TracedConnection from, Account account, byte[] destination, TraceReports reports) {
        this.reports = reports;
        this.account = account;
        this.destination = destination;
        this.isOfAccount = TraceHeaders.destination(message) == null;
        this.headers = TraceHeaders.all(message);
        this.headersLength = message.headersLength();
        this.size = message.bodyLength();
        this.isOnly = !isOfAccount && YES.contains(header(TraceHeaders.ONLY).toLowerCase(Locale.ROOT));
        this.hop = from.kind() == ConnectionKind.CLIENT ? "" : header(TraceHeaders.HOP);
        this.ingress = add("in", from).with("acc", account.name()).with("subj", message.subjectText());
    }

    /** The account that the message was published in, and that gets the report. */
    public Account account() {
        return account;
    }

    /** The subject of the report; not to be modified. */
    public byte[] destination() {
        return destination;
    }

    /** The account that the message names for the report, as old servers did; empty for none. */
    public String originAccount() {
        return header(TraceHeaders.ORIGIN_ACCOUNT);
    }

    /** Whether the message is only traced, and not delivered. */
    public boolean isOnly() {
        return isOnly;
    }

    /** The compressions that the publisher accepts for the report; empty for none. */
    public String acceptedEncoding() {
        return isOfAccount ? "" : header("Accept-Encoding");
    }

    private String header(String name) {
        return headers.getOrDefault(name, List.of("")).get(0);
    }

    /** Records that the message was rejected on ingress. */
    public void refused(String error) {
        ingress.with("error", error);
    }

    /** Records a subject mapping to the current subject of {@code message}. */
    public void mapped(Message message) {
        add("sm").with("to", message.subjectText());
    }

    /** Records that the message is exported to an account that imports it as a stream. */
    public void exported(String importer, byte[] subject) {
        add("se").with("acc", importer).with("to", text(subject));
    }

    /** Records that a request crosses to the service's account, or a response to the requester's account. */
    public void imported(String other, Message message, byte[] subject) {
        add("si").with("acc", other).with("from", message.subjectText()).with("to", text(subject));
    }

    /** Records the delivery to a client of the account {@code owner}, or the reason why it was denied. */
    public void delivered(
            TracedConnection to, String owner, Subscription subscription, @Nullable DeliveryDenial denial) {
        byte[] queue = subscription.queue();
        egress(to, owner, "")
                .with("sub", text(subscription.subject()))
                .withNonEmpty("queue", queue == null ? null : text(queue))
                .withNonEmpty("error", denial == null ? null : denial.text());
    }

    /** Returns the hop ID for the next server: this server's hop ID with a number appended. */
    public String nextHop() {
        hops++;
        return hop.isEmpty() ? Integer.toString(hops) : hop + '.' + hops;
    }

    /** Records the forwarding to a server, or the reason why it was denied; {@code way} is the hop ID, empty if the trace ends here. */
    public void forwarded(TracedConnection to, String owner, String way, @Nullable DeliveryDenial denial) {
        egress(to, owner, way).withNonEmpty("error", denial == null ? null : denial.text());
    }

    private JsonObject egress(TracedConnection to, String owner, String way) {
        return add("eg", to).withNonEmpty("hop", way).withNonEmpty("acc", owner.equals(account.name()) ? null : owner);
    }

    /** Defers the report until the returned callback is called, once, on any thread. */
    public Consumer<@Nullable StreamOutcome> awaitStream() {
        unfinished.incrementAndGet();
        return this::stored;
    }

    private void stored(@Nullable StreamOutcome outcome) {
        if (outcome != null) {
            add("js")
                    .with("stream", outcome.stream())
                    .withNonEmpty("subject", outcome.subject())
                    .withNonEmpty("error", outcome.error())
                    .withNonEmpty("nointerest", outcome.isUnwanted());
        }
        end();
    }

    /** Marks the routing as complete. */
    public void end() {
        if (unfinished.decrementAndGet() == 0) {
            reports.publish(this);
        }
    }

    private JsonObject add(String type, TracedConnection connection) {
        int kind = switch (connection.kind()) {
            case CLIENT -> 0;
            case ROUTE -> 1;
            case GATEWAY -> 2;
            case SYSTEM -> 3;
            case LEAF -> 4;
        };
        return add(type).with("kind", kind).with("cid", connection.id()).withNonEmpty("name", connection.name());
    }

    private JsonObject add(String type) {
        JsonObject event = new JsonObject().with("type", type).with("ts", reports.now());
        events.add(event);
        return event;
    }

    /** The approximate heap size of the trace in bytes. */
    public long weight() {
        long lines = headers.values().stream().mapToLong(List::size).sum();
        return headersLength + (lines + events.size()) * EVENT_BYTES;
    }

    /** The report, as JSON. */
    public byte[] report(JsonWritable server) {
        return GoJson.compact(new JsonObject()
                .with("server", server)
                .with("request", Map.of("header", headers, "msgsize", size))
                .withNonEmpty("hops", hops)
                .with("events", events));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
