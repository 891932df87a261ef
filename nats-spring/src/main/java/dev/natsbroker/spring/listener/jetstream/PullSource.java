package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.jetstream.PullWindow.Kind;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import io.nats.client.support.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls as many messages as the container has capacity for, and as many bytes as the connection has (ADR-13, ADR-37).
 *
 * <p>Design note: jnats' {@code consume} buffers fetched messages in an internal queue, where their ack wait runs but they can be neither
 * marked in progress nor nak'd. So this class sends the pull requests itself: the container tracks each message from its arrival, and holds at
 * most {@code prefetch} messages.
 *
 * <p>Thread-safe: the lock guards the requests and their accounting. The sink is never called under it.
 */
final class PullSource implements MessageSource {
    private static final Logger log = LoggerFactory.getLogger(PullSource.class);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int HEARTBEATS_PER_PULL = 6;

    /** Others wait for the turn, so a request that has one does not wait long for messages. */
    private static final Duration TURN_EXPIRES = Duration.ofMillis(100);

    /** A rejected request is repeated sooner than this, so an older rejection is over. */
    private static final long REJECTION_LASTS = 3 * SECOND;

    /** A request that is not valid: the consumer's leader answers it at once, even if its clock stands still, and delivers nothing. */
    private static final byte[] PROBE = {'{'};

    private static final long PROBE_LIMIT = 3 * SECOND;

    /** Large enough that the cost of a message vanishes, and below the size at which a garbage collector treats an array specially. */
    private static final int PACK_BYTES = 256 << 10;

    private static final Pattern LIMIT = Pattern.compile("Exceeded MaxRequest(Batch|MaxBytes) of (\\d{1,18})");

    private final Inbound inbound;
    private final Connection connection;
    private final ConnectionBudget budget;
    private final PackReader packs;
    private final Capacity capacity;
    private final Sink sink;
    private final String subject;
    private final String inbox;
    private final Duration expires;
    private final Duration heartbeat;
    private final ReentrantLock lock = new ReentrantLock();
    private final PullWindow window = new PullWindow();
    private boolean open;
    private long batchMax;
    private long bytesMax;
    private long notBeforeNanos = System.nanoTime();
    private @Nullable CompletableFuture<@Nullable Void> turn;

    /** Whether the last request could not fill the free capacity, so that the next one is due however little is free. */
    private volatile boolean cutShort;

    private volatile long heardNanos = System.nanoTime();

    /** When the first probe was sent since the server was last heard; null if there is none. */
    private volatile @Nullable Long probedNanos;

    private volatile @Nullable Rejection rejection;

    private record Rejection(String reason, long nanos) {}

    PullSource(Connection connection, ConsumerInfo consumer, ListenerSettings settings, Capacity capacity, Sink sink) {
        this.connection = connection;
        this.budget = ConnectionBudget.of(connection);
        this.packs = new PackReader(connection);
        this.capacity = capacity;
        this.sink = sink;
        this.subject = settings.jetStreamOptions().getPrefix() + "CONSUMER.MSG.NEXT." + consumer.getStreamName() + "."
                + consumer.getName();
        this.inbox = connection.createInbox() + ".";
        ConsumerConfiguration limits = consumer.getConsumerConfiguration();
        this.batchMax = limits.getMaxBatch() > 0 ? limits.getMaxBatch() : Long.MAX_VALUE;
        this.bytesMax = limits.getMaxBytes() > 0 ? limits.getMaxBytes() : Long.MAX_VALUE;
        Duration longest = limits.getMaxExpires();
        this.expires =
                longest == null || longest.isZero() ? settings.pullExpires() : shorter(longest, settings.pullExpires());
        this.heartbeat = expires.dividedBy(HEARTBEATS_PER_PULL);
        this.inbound = new Inbound(connection, this::onMessage);
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    @Override
    public void open() {
        inbound.subscribe(inbox + "*", null);
        locked(() -> {
            open = true;
            budget.addSource();
        });
        pullIfRoom();
    }

    @Override
    public void close() {
        locked(() -> {
            if (open) {
                open = false;
                budget.removeSource();
            }
        });
        try {
            inbound.close();
        } finally {
            locked(this::endRound);
        }
    }

    private void onMessage(Message message) {
        heardNanos = System.nanoTime();
        if (probedNanos != null) {
            probedNanos = null;
        }
        Status status = message.getStatus();
        if (status == null && PackReader.isPack(message)) {
            onPack(message);
        } else if (status == null) {
            long size = message.consumeByteCount();
            capacity.noteSizes(1, size);
            onPassed(1, size, sink.accept(message));
        } else if (status.isHeartbeat()) {
            long delivered = number(message.getHeaders(), NatsJetStreamConstants.LAST_CONSUMER_HDR);
            if (delivered >= 0) {
                sink.delivered(delivered);
            }
        } else if (!message.getSubject().equals(probeSubject())) {
            onRequestEnded(status, message);
        }
    }

    private void onPack(Message message) {
        PackReader.Pack pack;
        try {
            pack = packs.read(message);
        } catch (IllegalArgumentException e) {
            log.error("A pack from {} is malformed, and none of its messages is handled now", subject, e);
            rejected("the server sent a malformed pack: " + e.getMessage());
            return;
        }
        int count = pack.messages().size();
        capacity.noteSizes(count, pack.chargedBytes());
        onPassed(count, pack.chargedBytes(), sink.acceptAll(pack.messages()));
    }

    /** Messages count as outstanding until the container holds them, so that their places are never requested twice. */
    private void onPassed(int count, long size, boolean accepted) {
        if (!accepted) {
            pauseRequests(SECOND);
        }
        lock.lock();
        try {
            if (window.received(count, size)) {
                endRound();
            }
        } finally {
            lock.unlock();
        }
        pullIfDue();
    }

    private void onRequestEnded(Status status, Message message) {
        String text = String.valueOf(status.getMessage());
        log.debug("{} answered {} {}", subject, status.getCode(), text);
        switch (status.getCode()) {
            case 404, 408 -> {
                countUnsent(message, false);
                pullIfRoom();
            }
            case 409 -> onConflict(text, message);
            case 503 -> rejected("its pull request has no responders");
            default -> rejected("the server answered " + status.getCode() + " " + text);
        }
    }

    private void onConflict(String text, Message message) {
        Matcher limit = LIMIT.matcher(text);
        if (text.startsWith("Batch Completed") || text.startsWith("Message Size")) {
            countUnsent(message, text.startsWith("Message Size"));
            pullIfDue();
        } else if (text.startsWith("Consumer Deleted") || text.startsWith("Consumer is push")) {
            lost(text);
        } else if (limit.matches()) {
            adopt(limit.group(1), Long.parseLong(limit.group(2)));
        } else {
            // "Exceeded Max…", "Server Shutdown", "Leadership Change": an immediate retry would be rejected again
            if (text.startsWith("Exceeded")) {
                rejection = new Rejection("the server answered 409 " + text, System.nanoTime());
            }
            writeOff(SECOND / 2);
        }
    }

    /** Adopts a limit that the consumer has got since it was looked up. */
    private void adopt(String limit, long value) {
        locked(() -> {
            if (limit.equals("Batch")) {
                batchMax = value;
            } else {
                bytesMax = value;
            }
        });
        writeOff(SECOND / 2);
    }

    /** Counts what an ended request has left; all that is outstanding is written off if the server reports no count. */
    private void countUnsent(Message status, boolean tooFewBytes) {
        long messages = number(status.getHeaders(), "Nats-Pending-Messages");
        long bytes = number(status.getHeaders(), "Nats-Pending-Bytes");
        locked(() -> {
            if (!status.getSubject().equals(replySubject())) {
                return;
            }
            if (tooFewBytes) {
                window.noteTooFewBytes();
                cutShort = true;
            }
            if (messages < 0 || bytes < 0 || window.unsent((int) messages, bytes)) {
                endRound();
            }
        });
    }

    /** The value of a header; -1 if it is missing. */
    private static long number(@Nullable Headers headers, String name) {
        String value = headers == null ? null : headers.getFirst(name);
        return value == null ? -1 : Long.parseLong(value);
    }

    private void rejected(String reason) {
        rejection = new Rejection(reason, System.nanoTime());
        lost(reason);
    }

    private void lost(String reason) {
        writeOff(SECOND);
        sink.lost(reason);
    }

    /** Gives up what is outstanding, and sends no request for this long. */
    private void writeOff(long pauseNanos) {
        locked(() -> {
            pauseRequests(pauseNanos);
            endRound();
        });
    }

    private void pauseRequests(long nanos) {
        locked(() -> notBeforeNanos = System.nanoTime() + nanos);
    }

    private void endRound() {
        window.endRound(Math.min(budget.share(), bytesMax));
        endTurn();
    }

    private void endTurn() {
        CompletableFuture<@Nullable Void> taken = turn;
        turn = null;
        if (taken != null) {
            budget.pulls.end(taken);
        }
    }

    @Override
    public void released() {
        pullIfDue();
    }

    private void pullIfDue() {
        int outstanding = window.messages();
        if (capacity.free() - outstanding >= (cutShort && outstanding == 0 ? 1 : capacity.threshold())) {
            pullIfRoom();
        }
    }

    /** Requests messages for the free capacity, if it is large enough to justify a request. */
    private void pullIfRoom() {
        lock.lock();
        try {
            int outstanding = window.messages();
            int room = capacity.free() - outstanding;
            if (open
                    && room >= (outstanding == 0 ? 1 : capacity.threshold())
                    && System.nanoTime() - notBeforeNanos >= 0) {
                pull(room);
            } else if (outstanding == 0) {
                endTurn();
            }
        } catch (IllegalStateException e) {
            // no connection now; the next tick or the reconnect retries
            writeOff(SECOND / 2);
            log.debug("Cannot pull from {}", subject, e);
        } finally {
            lock.unlock();
        }
    }

    private void pull(int room) {
        Kind kind = window.kind();
        long maxBytes = switch (kind) {
            case SHARE -> Math.min(bytesMax, budget.share());
            case TURN -> Math.min(bytesMax, ConnectionBudget.TURN_BYTES);
            case SINGLE -> 0;
        };
        if (!window.admits(maxBytes) || (kind != Kind.SHARE && !hasTurn())) {
            return;
        }
        int batch = kind == Kind.SINGLE ? 1 : (int) Math.min(room, batchMax);
        cutShort = batch < room;
        if (window.messages() == 0) {
            heardNanos = System.nanoTime();
        }
        window.requested(batch, maxBytes);
        PullRequestOptions.Builder request = PullRequestOptions.builder(batch).maxBytes(maxBytes);
        if (kind == Kind.SHARE) {
            request.expiresIn(expires).idleHeartbeat(heartbeat);
        } else {
            request.expiresIn(shorter(expires, TURN_EXPIRES));
        }
        connection.publish(subject, replySubject(), askingForPacks(request.build()));
    }

    /** A server that has no packs ignores the field. */
    private static byte[] askingForPacks(PullRequestOptions request) {
        String json = request.toJson();
        return (json.substring(0, json.length() - 1) + ",\"pack_bytes\":" + PACK_BYTES + "}")
                .getBytes(StandardCharsets.US_ASCII);
    }

    private String replySubject() {
        return inbox + window.round();
    }

    /** Asks for a turn if necessary. One that begins later is used on another thread, since the source that ends its own holds its lock. */
    private boolean hasTurn() {
        CompletableFuture<@Nullable Void> taken = turn;
        if (taken == null) {
            taken = budget.pulls.take();
            turn = taken;
            if (!taken.isDone()) {
                taken.thenRunAsync(this::pullIfRoom, connection.getOptions().getExecutor());
            }
        }
        return taken.isDone();
    }

    @Override
    public void tick(long nowNanos) {
        if (window.messages() > 0
                && nowNanos - heardNanos > 3 * heartbeat.toNanos()
                && connection.getStatus() == Connection.Status.CONNECTED) {
            lost("no heartbeat came for " + heartbeat.multipliedBy(3));
            probe(nowNanos);
        }
        pullIfRoom();
    }

    /** Finds out whether requests reach the consumer, which missing heartbeats alone do not tell. */
    private void probe(long nowNanos) {
        if (probedNanos == null) {
            probedNanos = nowNanos;
        }
        connection.publish(subject, probeSubject(), PROBE);
    }

    private String probeSubject() {
        return inbox + "probe";
    }

    @Override
    public void reconnected() {
        // requests do not survive the connection
        writeOff(0);
        pullIfRoom();
    }

    @Override
    public @Nullable String problem() {
        Long probed = probedNanos;
        if (probed != null && System.nanoTime() - probed > PROBE_LIMIT) {
            return "Its pull requests get no response; check that the consumer has a leader, and that the user may publish to "
                    + subject;
        }
        Rejection last = rejection;
        return last != null && System.nanoTime() - last.nanos() < REJECTION_LASTS
                ? "It cannot pull: " + last.reason()
                : null;
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
