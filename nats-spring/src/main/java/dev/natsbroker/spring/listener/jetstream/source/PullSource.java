package dev.natsbroker.spring.listener.jetstream.source;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.pull.PackReader;
import dev.natsbroker.spring.client.pull.PullRequests;
import dev.natsbroker.spring.client.pull.PullStatus;
import dev.natsbroker.spring.listener.jetstream.source.PullWindow.Kind;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Pulls as many messages as the container has capacity for, and as many bytes as the connection has (ADR-13, ADR-37).
 *
 * <p>Design note: jnats' {@code consume} buffers fetched messages in an internal queue, where their ack wait runs but they can be neither
 * marked in progress nor nak'd. So this class sends the pull requests itself: the container tracks each message from its arrival, and holds no
 * more than its {@link Capacity}.
 *
 * <p>Thread-safe: the lock guards the requests and their accounting. The sink is never called under it.
 */
public final class PullSource implements MessageSource {
    private static final Logger log = OneLineLogger.of(PullSource.class);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int HEARTBEATS_PER_PULL = 6;

    /** Others wait for the turn, so a request that has one does not wait long for messages. */
    private static final Duration TURN_EXPIRES = Duration.ofMillis(100);

    /** The same for a request whose places other partitions may be waiting for. */
    private static final Duration RESERVING_EXPIRES = Duration.ofMillis(10);

    /** The server of such a request may have failed if it is silent for this long. */
    private static final long RESERVATION_LASTS = SECOND / 2;

    /** A rejected request is repeated sooner than this, so an older rejection is over. */
    private static final long REJECTION_LASTS = 3 * SECOND;

    private static final long PROBE_LIMIT = 3 * SECOND;

    private final Inbound inbound;
    private final Connection connection;
    private final NatsClock clock;
    private final ConnectionBudget budget;
    private final PackReader packs;
    private final Capacity capacity;

    /** Null unless the consumer is that of a partition, like the next. */
    private final @Nullable PullShares shares;

    private final PullShares.@Nullable Share share;
    private final Sink sink;
    private final PullRequests requests;
    private final String inbox;
    private final Duration expires;
    private final Duration heartbeat;
    private final Object lock = new Object();
    private final PullWindow window = new PullWindow();
    private boolean open;
    private long batchMax;
    private long bytesMax;
    private long notBeforeNanos;
    private @Nullable CompletableFuture<@Nullable Void> turn;

    /** Whether the last request could not fill the free capacity, so that the next one is due however little is free. */
    private volatile boolean cutShort;

    private volatile long heardNanos;

    /** When the first probe was sent since the server was last heard; null if there is none. */
    private volatile @Nullable Long probedNanos;

    private volatile @Nullable Rejection rejection;

    private record Rejection(String reason, long nanos) {}

    public PullSource(PullContext context, ConsumerInfo consumer, Sink sink) {
        this.connection = context.connection();
        this.clock = context.clock();
        this.notBeforeNanos = clock.nanoTime();
        this.heardNanos = notBeforeNanos;
        this.budget = ConnectionBudget.of(connection);
        this.packs = new PackReader(connection);
        this.capacity = context.capacity();
        this.shares = context.shares();
        ConsumerConfiguration limits = consumer.getConsumerConfiguration();
        this.share = shares == null ? null : shares.newShare(this::pullNow, limits.getMaxAckPending());
        this.sink = sink;
        this.requests = new PullRequests(connection, context.options(), consumer.getStreamName(), consumer.getName());
        this.inbox = connection.createInbox() + ".";
        this.batchMax = limits.getMaxBatch() > 0 ? limits.getMaxBatch() : Long.MAX_VALUE;
        this.bytesMax = limits.getMaxBytes() > 0 ? limits.getMaxBytes() : Long.MAX_VALUE;
        Duration longest = limits.getMaxExpires();
        this.expires = longest == null || longest.isZero() ? context.expires() : shorter(longest, context.expires());
        this.heartbeat = expires.dividedBy(HEARTBEATS_PER_PULL);
        this.inbound = new Inbound(connection, this::onMessage);
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    @Override
    public void open() {
        capacity.beginToTakeBack();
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
            if (share != null) {
                share.leave();
            }
        });
        try {
            inbound.close();
        } finally {
            locked(this::endRound);
        }
    }

    private void onMessage(Message message) {
        heardNanos = clock.nanoTime();
        if (probedNanos != null) {
            probedNanos = null;
        }
        PullStatus status = PullStatus.of(message);
        if (status == null && PackReader.isPack(message)) {
            onPack(message);
        } else if (status == null) {
            long size = message.consumeByteCount();
            capacity.noteLast(message);
            capacity.noteArrival(1, size, heardNanos);
            onPassed(1, size, sink.accept(message));
        } else if (!message.getSubject().equals(probeSubject())) {
            log.debug("{} answered {}", requests.subject(), status);
            onStatus(status, message.getSubject());
        }
    }

    private void onPack(Message message) {
        PackReader.Pack pack;
        try {
            pack = packs.read(message);
        } catch (IllegalArgumentException e) {
            log.error("A pack from {} is malformed, and none of its messages is handled now", requests.subject(), e);
            rejected("the server sent a malformed pack: " + e.getMessage());
            return;
        }
        int count = pack.messages().size();
        capacity.noteLast(pack.messages().getLast());
        capacity.noteArrival(count, pack.chargedBytes(), heardNanos);
        onPassed(count, pack.chargedBytes(), sink.acceptAll(pack.messages()));
    }

    /** Messages count as outstanding until the container holds them, so that their places are never requested twice. */
    private void onPassed(int count, long size, boolean accepted) {
        if (!accepted) {
            pauseRequests(SECOND);
        }
        synchronized (lock) {
            if (share != null) {
                share.received(count);
            }
            if (window.received(count, size)) {
                endRound();
            }
        }
        pullIfDue();
    }

    private void onStatus(PullStatus status, String replySubject) {
        switch (status.kind()) {
            case HEARTBEAT -> {
                if (status.lastDelivered() >= 0) {
                    sink.delivered(status.lastDelivered());
                }
            }
            case NO_MESSAGES -> {
                countUnsent(status, replySubject);
                pullIfRoom();
            }
            case BATCH_COMPLETED, TOO_FEW_BYTES -> {
                countUnsent(status, replySubject);
                pullIfDue();
            }
            case LIMIT_EXCEEDED -> onLimit(status);
            // an immediate retry would be rejected again
            case LEADER_CHANGED, SERVER_SHUTDOWN, OTHER_CONFLICT -> writeOff(SECOND / 2);
            case CONSUMER_GONE -> lost(status.text());
            case NO_RESPONDERS -> rejected("its pull request has no responders");
            case NOT_PINNED, REJECTED -> rejected("the server answered " + status);
        }
    }

    /** Adopts a limit that the consumer has got since it was looked up; any other is a problem. */
    private void onLimit(PullStatus status) {
        if (status.batchMax() >= 0) {
            locked(() -> batchMax = status.batchMax());
        } else if (status.bytesMax() >= 0) {
            locked(() -> bytesMax = status.bytesMax());
        } else {
            rejection = new Rejection("the server answered " + status, clock.nanoTime());
        }
        writeOff(SECOND / 2);
    }

    /** Counts what an ended request has left; all that is outstanding is written off if the server reports no count. */
    private void countUnsent(PullStatus status, String replySubject) {
        long messages = status.unsentMessages();
        long bytes = status.unsentBytes();
        locked(() -> {
            if (!replySubject.equals(replySubject())) {
                return;
            }
            if (status.kind() == PullStatus.Kind.TOO_FEW_BYTES) {
                window.noteTooFewBytes();
                cutShort = true;
            }
            if (messages < 0 || bytes < 0 || window.unsent((int) messages, bytes)) {
                endRound();
            }
        });
    }

    private void rejected(String reason) {
        rejection = new Rejection(reason, clock.nanoTime());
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
        locked(() -> notBeforeNanos = clock.nanoTime() + nanos);
    }

    private void endRound() {
        window.endRound(Math.min(budget.share(), bytesMax));
        if (share != null) {
            share.endRequest();
        }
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
        boolean takesAnyRoom = outstanding == 0 && (cutShort || capacity.lacksBatch());
        boolean isDue = share == null
                ? capacity.free() - outstanding >= (takesAnyRoom ? 1 : capacity.threshold())
                : outstanding == 0;
        if (isDue) {
            pullIfRoom();
        }
    }

    /** Requests messages for the free capacity, if it is large enough to justify a request. */
    private void pullIfRoom() {
        pullNow();
        if (shares != null) {
            shares.serve();
        }
    }

    private void pullNow() {
        synchronized (lock) {
            try {
                long now = clock.nanoTime();
                capacity.adapt(now);
                boolean mayPull = open && now - notBeforeNanos >= 0;
                if (share == null) {
                    pullAlone(mayPull);
                } else {
                    pullAsPartition(share, mayPull);
                }
            } catch (IllegalStateException e) {
                // no connection now; the next tick or the reconnect retries
                writeOff(SECOND / 2);
                log.debug("Cannot pull from {}", requests.subject(), e);
            }
        }
    }

    private void pullAlone(boolean mayPull) {
        int outstanding = window.messages();
        int room = capacity.free() - outstanding;
        if (mayPull && room >= (outstanding == 0 ? 1 : capacity.threshold())) {
            pull(room);
        } else if (outstanding == 0) {
            endTurn();
        }
    }

    private void pullAsPartition(PullShares.Share own, boolean mayPull) {
        if (window.messages() > 0) {
            return;
        }
        int room = 0;
        if (mayPull) {
            room = own.take(turn != null);
        } else {
            own.leave();
        }
        if (room > 0) {
            pull(room);
            own.requested(window.messages());
        } else {
            endTurn();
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
        long fitting = kind == Kind.SHARE ? capacity.fittingInto(maxBytes) : room;
        int batch = kind == Kind.SINGLE ? 1 : (int) Math.min(Math.min(room, fitting), batchMax);
        cutShort = batch < room;
        if (window.messages() == 0) {
            heardNanos = clock.nanoTime();
        }
        window.requested(batch, maxBytes);
        PullRequestOptions.Builder request = PullRequestOptions.builder(batch).maxBytes(maxBytes);
        if (kind == Kind.SHARE && share != null && batch > 1) {
            request.expiresIn(shorter(expires, RESERVING_EXPIRES));
        } else if (kind == Kind.SHARE) {
            request.expiresIn(expires).idleHeartbeat(heartbeat);
        } else {
            request.expiresIn(shorter(expires, TURN_EXPIRES));
        }
        requests.sendForPacks(replySubject(), request.build());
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
        if (share != null && nowNanos - heardNanos > RESERVATION_LASTS) {
            locked(share::lapse);
        }
        pullIfRoom();
    }

    /** Finds out whether requests reach the consumer, which missing heartbeats alone do not tell. */
    private void probe(long nowNanos) {
        if (probedNanos == null) {
            probedNanos = nowNanos;
        }
        requests.probe(probeSubject());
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
        if (probed != null && clock.nanoTime() - probed > PROBE_LIMIT) {
            return "Its pull requests get no response; check that the consumer has a leader, and that the user may publish to "
                    + requests.subject();
        }
        Rejection last = rejection;
        return last != null && clock.nanoTime() - last.nanos() < REJECTION_LASTS
                ? "It cannot pull: " + last.reason()
                : null;
    }

    private void locked(Runnable action) {
        synchronized (lock) {
            action.run();
        }
    }
}
