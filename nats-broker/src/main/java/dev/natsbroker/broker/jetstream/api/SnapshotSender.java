package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.events.StreamTransfer;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveWriter;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.message.AwaitedLinks;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.PausableSender;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.operation.Operation;
import dev.natsbroker.broker.operation.OperationState;
import dev.natsbroker.broker.runtime.Timers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends one snapshot: reads messages in batches on the stream's lane, and sends them in chunks as fast as the receiver acknowledges them.
 * Owned by the control lane.
 *
 * <p>A chunk has the reply subject {@code $JS.SNAPSHOT.ACK.STREAM.ID.SIZE.INDEX}; the receiver replies to it to get more. The last chunk, if
 * it is short, has none. A message with a status line ends the transfer.
 */
final class SnapshotSender extends Operation<SnapshotSender.Step> {
    enum Step implements OperationState<Step> {
        /** The receiver has yet to subscribe. */
        AWAITING_RECEIVER,
        /** The stream's lane reads the next messages. */
        READING,
        /** The window is full, until the receiver acknowledges a chunk. */
        SENDING,
        ENDED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case AWAITING_RECEIVER -> Set.of(READING, ENDED);
                case READING, SENDING -> Set.of(READING, SENDING, ENDED);
                case ENDED -> Set.of();
            };
        }
    }

    private static final long INTEREST_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long FLOW_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final byte[] NOTHING = {};

    private final ApiContext context;
    private final ApiRequest request;
    private final StreamEntry entry;
    private final Runnable onEnd;
    private final byte[] target;
    private final int chunkSize;
    private final int windowSize;
    private final String ackPrefix;
    private final Instant start;
    private final Source source;
    private final ArchiveWriter archive = new ArchiveWriter();
    private final ByteArrayOutputStream ready = new ByteArrayOutputStream();
    private final AwaitedLinks fullLinks = new AwaitedLinks();
    private final Runnable onRoom;
    private @Nullable Subscription acks;
    private Timers.@Nullable Timer timer;
    private @Nullable Runnable watch;
    private int index;
    private long unacknowledged;
    private boolean isRead;
    private boolean awaitsClient;

    SnapshotSender(
            ApiContext context,
            ApiRequest request,
            StreamEntry entry,
            SnapshotApi.SnapshotRequest wanted,
            Source source,
            Runnable onEnd) {
        super(
                context.lane().operations(),
                context.clock()::nanoTime,
                "snapshot",
                request.served().name(),
                entry.name(),
                Step.AWAITING_RECEIVER);
        this.context = context;
        this.request = request;
        this.entry = entry;
        this.source = source;
        this.onEnd = onEnd;
        this.onRoom = () -> context.lane().execute(this::clientCaughtUp);
        this.target = wanted.deliverSubject().getBytes(StandardCharsets.UTF_8);
        this.chunkSize = wanted.chunkBytes();
        this.windowSize = wanted.windowBytes();
        this.ackPrefix =
                "$JS.SNAPSHOT.ACK." + entry.name() + '.' + context.ids().get();
        this.start = context.clock().now();
    }

    /** Starts sending; called after the response to the request. */
    void begin() {
        start();
        request.advise(client -> StreamTransfer.snapshotBegins(entry.name(), source.state, client));
        acks = request.served().subscribe(ackPrefix + ".*.*", this::acknowledged);
        source.files().forEach(archive::add);
        watch = request.served().watchInterest(target, this::interestChanged);
        timer = context.lane().timers().after(INTEREST_NANOS, this::stopWaiting);
        interestChanged();
    }

    /** The wildcard subscription of the requester's inbox is not the receiver: tools subscribe to the subject itself only after the response. */
    private void interestChanged() {
        if (watch != null && request.served().hasSubscriptionTo(target)) {
            stopWaiting();
        }
    }

    /** Behind an import, or for a client without another subscription, a wildcard is the only visible interest of the receiver. */
    private void stopWaiting() {
        Objects.requireNonNull(watch).run();
        watch = null;
        context.lane().timers().cancel(timer);
        if (request.served().publisher().hasInterest(target, 0, target.length)) {
            pump();
        } else {
            end("408 No Interest", "no interest");
        }
    }

    private void acknowledged(Message message) {
        String subject =
                new String(message.buffer(), message.subjectOffset(), message.subjectLength(), StandardCharsets.UTF_8);
        String[] tokens = subject.substring(ackPrefix.length() + 1).split("\\.", -1);
        try {
            unacknowledged = Math.max(0, unacknowledged - Long.parseLong(tokens[0]));
        } catch (NumberFormatException e) {
            return; // only this server creates these subjects
        }
        goOn();
    }

    private void clientCaughtUp() {
        awaitsClient = false;
        goOn();
    }

    private void goOn() {
        if (state() == Step.READING || state() == Step.SENDING) {
            restartTimer();
        }
        if (state() == Step.SENDING) {
            pump();
        }
    }

    private void restartTimer() {
        context.lane().timers().cancel(timer);
        timer = context.lane().timers().after(FLOW_NANOS, this::timedOut);
    }

    private void timedOut() {
        if (unacknowledged > 0 && !fullLinks.isWaiting() && !awaitsClient) {
            end("408 No Flow Response", "no flow response");
        } else {
            restartTimer();
        }
    }

    /** Sends what the window allows, and reads more. */
    private void pump() {
        while (isWindowOpen() && ready.size() >= chunkSize) {
            byte[] bytes = ready.toByteArray();
            ready.reset();
            int at = 0;
            while (isWindowOpen() && bytes.length - at >= chunkSize) {
                sendAcknowledged(Arrays.copyOfRange(bytes, at, at + chunkSize));
                at += chunkSize;
            }
            ready.write(bytes, at, bytes.length - at);
        }
        if (!isWindowOpen() || ready.size() >= chunkSize) {
            moveTo(Step.SENDING);
        } else if (!isRead) {
            read();
        } else {
            if (ready.size() > 0) {
                request.served().publish(target, NOTHING, NOTHING, ready.toByteArray());
            }
            end("204", null);
        }
    }

    /** A full link to another server, or a client that is behind, takes one chunk at a time, whose acknowledgement continues the transfer. */
    private boolean isWindowOpen() {
        return unacknowledged == 0 || (unacknowledged < windowSize && !fullLinks.isWaiting() && hasClientRoom());
    }

    private boolean hasClientRoom() {
        awaitsClient = request.served().publisher().room(target, onRoom) <= 0;
        return !awaitsClient;
    }

    private void sendAcknowledged(byte[] chunk) {
        if (unacknowledged == 0) {
            restartTimer();
        }
        unacknowledged += chunk.length;
        String reply = ackPrefix + '.' + chunk.length + '.' + ++index;
        PausableSender previous = request.served().publisher().sendFor(fullLinks);
        try {
            request.served().publish(target, reply.getBytes(StandardCharsets.UTF_8), NOTHING, chunk);
        } finally {
            request.served().publisher().sendFor(previous);
        }
    }

    private void read() {
        moveTo(Step.READING);
        // A link shows that it is full only after the flush, and the next read can return before the batch ends.
        context.lane().endBatch();
        entry.ask(consumers -> {
                    consumers.requireThere();
                    StreamStore store = consumers.stream().store();
                    return store.query(() -> source.read(store));
                })
                .whenCompleteAsync(this::haveRead, context.lane());
    }

    private void haveRead(@Nullable List<ArchiveEntry> entries, @Nullable Throwable failure) {
        if (hasEnded()) {
            return;
        }
        if (entries == null) {
            end(
                    failure instanceof MissingMessageException ? "500 stream cannot be read" : "500 stream is gone",
                    String.valueOf(failure));
            return;
        }
        entries.forEach(archive::add);
        if (entries.isEmpty()) {
            archive.end();
            isRead = true;
        }
        ready.writeBytes(archive.take());
        pump();
    }

    private void end(String status, @Nullable String error) {
        moveTo(Step.ENDED);
        byte[] headers = ("NATS/1.0 " + status + "\r\n\r\n").getBytes(StandardCharsets.UTF_8);
        request.served().publish(target, headers, NOTHING);
        Instant end = context.clock().now();
        request.advise(client -> StreamTransfer.snapshotEnds(entry.name(), start, end, client, error));
    }

    @Override
    protected void cleanUp() {
        onEnd.run();
        context.lane().timers().cancel(timer);
        request.served().unsubscribe(Objects.requireNonNull(acks));
    }

    @Override
    protected String awaited(Step step) {
        return step == Step.READING ? "this server's disk" : "the client";
    }

    /** A stream as it was at the start of a snapshot, and its messages in batches. Made and read on the stream's lane. */
    static final class Source {
        private static final int BYTES = 256 << 10;

        final StreamConfig config;
        final StreamState state;
        private final Map<String, ConsumerArchive> consumers = new LinkedHashMap<>();
        private final String positions;
        private final long epochNanos;
        private final StoredMessage message = new StoredMessage();
        private long next;

        Source(StreamConsumers stream, boolean withConsumers) {
            this.config = stream.stream().config();
            this.state = StreamInfos.state(stream);
            this.epochNanos = stream.stream().services().clock().epochNanos();
            this.positions = stream.stream().origins().positions();
            this.next = state.firstSeq();
            // Mirrors and sources recreate their direct consumers, and no server restores one.
            stream.all().stream()
                    .filter(consumer -> withConsumers && !consumer.config().direct())
                    .forEach(consumer -> consumers.put(consumer.name(), consumer.archive()));
        }

        /** The first entries of the archive. They are expensive to serialize, so do not call this on the stream's lane. */
        List<ArchiveEntry> files() {
            List<ArchiveEntry> files = new ArrayList<>();
            // nats-server reads as many consumers as the state counts.
            files.add(ArchiveEntry.file(
                    ArchiveEntry.STATE,
                    epochNanos,
                    new ArchivedPositions(positions).beside(state.withConsumers(consumers.size()))));
            consumers.forEach((name, archive) ->
                    files.add(ArchiveEntry.file(ArchiveEntry.CONSUMERS + name, epochNanos, archive.toBytes())));
            return files;
        }

        /** The next messages; none at the end. */
        List<ArchiveEntry> read(StreamStore store) {
            List<ArchiveEntry> entries = new ArrayList<>();
            long last = state.lastSeq();
            int bytes = 0;
            while (bytes < BYTES && next <= last) {
                long sequence = store.nextMatching(SubjectFilter.ALL, next);
                if (sequence == 0 || sequence > last) {
                    next = last + 1;
                    break;
                }
                next = sequence + 1;
                if (store.read(sequence, message)) {
                    ArchiveEntry entry = copy();
                    entries.add(entry);
                    bytes += entry.name().length + entry.headers().length + entry.payload().length;
                }
            }
            return entries;
        }

        private ArchiveEntry copy() {
            byte[] bytes = message.buffer();
            int payload = message.payloadOffset();
            return new ArchiveEntry(
                    Arrays.copyOfRange(
                            bytes, message.subjectOffset(), message.subjectOffset() + message.subjectLength()),
                    message.timeNanos(),
                    message.sequence(),
                    Arrays.copyOfRange(bytes, message.headersOffset(), payload),
                    Arrays.copyOfRange(bytes, payload, payload + message.payloadLength()));
        }
    }
}
