package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.events.StreamTransfer;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveException;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveReader;
import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.engine.StreamRestore;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.operation.OperationState;
import dev.natsbroker.broker.operation.SteppedOperation;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives one archive in chunks, each acknowledged once its messages are written. An empty chunk ends the transfer and is answered like a
 * create request; errors in the archive are reported then. A server that fails before the stream has started keeps none of it. Owned by the
 * control lane.
 */
final class RestoreReceiver extends SteppedOperation<RestoreReceiver.Step> {
    enum Step implements OperationState<Step> {
        /** Chunks arrive, each within five seconds. */
        RECEIVING,
        /** The last chunks are written. */
        WRITING,
        /** The store files in an archive of a nats-server before 2.15 are read. */
        CONVERTING,
        /** The archive is checked, and its consumers against the client's permissions. */
        ADMITTING,
        /** The stream starts on this server. */
        STARTING,
        /** Advisories are published, and the stream becomes durable. */
        ANNOUNCING,
        /** In a cluster, the stream enters the catalog. */
        ADOPTING,
        /** In a cluster, it moves to its servers. */
        PLACING,
        DONE,
        FAILED,
        /** The client has stopped sending, and gets no response. */
        ABANDONED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case RECEIVING -> Set.of(WRITING, ABANDONED);
                case WRITING -> Set.of(CONVERTING, ADMITTING);
                case CONVERTING -> Set.of(ADMITTING, FAILED);
                case ADMITTING -> Set.of(STARTING, FAILED);
                case STARTING -> Set.of(ANNOUNCING, FAILED);
                case ANNOUNCING -> Set.of(ADOPTING, FAILED);
                case ADOPTING -> Set.of(PLACING, FAILED);
                case PLACING -> Set.of(DONE, FAILED);
                case DONE, FAILED, ABANDONED -> Set.of();
            };
        }
    }

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int BATCH_BYTES = 1 << 20;
    private static final byte[] NOTHING = {};
    private static final String TYPE = "stream_create_response";

    private final ApiContext context;
    private final ApiRequest request;
    private final StreamRestore restore;
    private final StreamState archived;
    private final String name;
    private final String subject;
    private final StreamAdmin.Restore admitted;
    private final Supplier<CompletableFuture<Void>> admitConsumers;
    private final Instant start;
    private final RestoreMemory.Share memory;
    private final ArchiveReader archive;

    /** Completes when all chunks so far are acknowledged. */
    private CompletableFuture<Boolean> chunks = CompletableFuture.completedFuture(true);

    private @Nullable StoreArchiveRestore storeFiles;
    private @Nullable Subscription subscription;
    private Timers.@Nullable Timer timer;
    private @Nullable ApiError problem;
    private @Nullable StreamEntry entry;
    private @Nullable StreamInfo localInfo;
    private String info = "";
    private String positions = "";
    private long bytes;

    RestoreReceiver(
            ApiContext context,
            ApiRequest request,
            StreamRestore restore,
            RestoreMemory.Share memory,
            StreamState archived,
            StreamAdmin.Restore admitted,
            Supplier<CompletableFuture<Void>> admitConsumers) {
        super(
                context.lane().operations(),
                context.clock()::nanoTime,
                "restore",
                request.served().name(),
                admitted.config().name(),
                Step.RECEIVING,
                Step.FAILED);
        this.admitConsumers = admitConsumers;
        this.admitted = admitted;
        this.context = context;
        this.request = request;
        this.restore = restore;
        this.memory = memory;
        this.archive = new ArchiveReader(memory::reserve);
        this.archived = archived;
        this.name = admitted.config().name();
        this.subject = "$JS.SNAPSHOT.RESTORE." + name + '.' + context.ids().get();
        this.start = context.clock().now();
    }

    /** Starts the restore; returns the subject for the chunks. */
    String begin() {
        subscription = request.served().subscribe(subject, this::receive);
        request.advise(client -> StreamTransfer.restoreBegins(name, client));
        restartTimer();
        start();
        return subject;
    }

    @Override
    protected CompletableFuture<Step> work(Step step) {
        return switch (step) {
            case RECEIVING -> new CompletableFuture<>(); // ended by a message, or by the timer
            case WRITING ->
                chunks.thenApply(written -> storeFiles == null || problem != null ? Step.ADMITTING : Step.CONVERTING);
            case CONVERTING -> then(Objects.requireNonNull(storeFiles).finish(), Step.ADMITTING);
            case ADMITTING -> admit();
            case STARTING -> then(startStream().thenAccept(started -> entry = started), Step.ANNOUNCING);
            case ANNOUNCING -> then(announce().thenAccept(durable -> localInfo = durable), Step.ADOPTING);
            case ADOPTING -> then(admitted.adoption().apply(Objects.requireNonNull(entry)), Step.PLACING);
            case PLACING -> then(place(Objects.requireNonNull(localInfo)), Step.DONE);
            case DONE, FAILED, ABANDONED -> throw new IllegalStateException(step + " is final");
        };
    }

    @Override
    protected CompletableFuture<Step> recover(Step step, Throwable cause) {
        note(cause);
        return next(Step.FAILED);
    }

    @Override
    protected String awaited(Step step) {
        return switch (step) {
            case RECEIVING, ADMITTING, DONE, FAILED, ABANDONED -> "the client";
            case WRITING, CONVERTING, STARTING, ANNOUNCING -> "this server's disk";
            case ADOPTING -> "the meta leader";
            case PLACING -> "the servers of the stream";
        };
    }

    @Override
    protected void cleanUp() {
        request.account().restores().abort(restore); // unless the stream has started
        chunks.thenRun(() -> {
            if (storeFiles != null) {
                storeFiles.close();
            }
            memory.releaseAll();
        });
    }

    private void restartTimer() {
        context.lane().timers().cancel(timer);
        timer = context.lane().timers().after(TIMEOUT_NANOS, this::timedOut);
    }

    private void timedOut() {
        if (chunks.isDone()) { // otherwise the sender waits for us
            giveUp();
        }
    }

    private void giveUp() {
        stopReceiving();
        note(JetStreamError.STREAM_RESTORE.toException("canceled"));
        moveTo(Step.ABANDONED);
    }

    private void stopReceiving() {
        context.lane().timers().cancel(timer);
        request.served().unsubscribe(Objects.requireNonNull(subscription));
        Instant end = context.clock().now();
        request.advise(client -> StreamTransfer.restoreEnds(name, start, end, bytes, client));
    }

    private void receive(Message message) {
        if (state() != Step.RECEIVING) {
            return;
        }
        if (!message.hasReply()) {
            giveUp(); // as nats-server does: the sender could learn of no failure
            return;
        }
        byte[] reply = Arrays.copyOfRange(
                message.buffer(), message.replyOffset(), message.replyOffset() + message.replyLength());
        int payload = message.bodyOffset() + message.headersLength();
        int length = message.bodyLength() - message.headersLength();
        if (length == 0) {
            stopReceiving();
            result().thenRun(() -> answer(reply));
            moveTo(Step.WRITING);
            return;
        }
        bytes += length;
        restartTimer();
        byte[] chunk = hold(message.buffer(), payload, length);
        chunks = chunks.thenComposeAsync(before -> take(chunk), context.lane())
                .handleAsync((done, failure) -> taken(chunk, reply, failure), context.lane());
    }

    /** Copies a chunk, unless the restore has failed: a sender need not wait for the acknowledgement of the one before. */
    private byte[] hold(byte[] buffer, int offset, int length) {
        if (problem == null) {
            try {
                memory.reserve(length);
                return Arrays.copyOfRange(buffer, offset, offset + length);
            } catch (JetStreamException e) {
                note(e);
            }
        }
        return NOTHING;
    }

    private void note(@Nullable Throwable failure) {
        if (failure != null && problem == null) {
            Throwable cause = Retries.causeOf(failure);
            noteError(cause);
            problem = cause instanceof JetStreamException rejection
                    ? rejection.error()
                    : JetStreamError.STREAM_RESTORE.with(
                            cause instanceof ArchiveException
                                    ? String.valueOf(cause.getMessage())
                                    : FailureText.of(cause));
        }
    }

    private boolean taken(byte[] chunk, byte[] reply, @Nullable Throwable failure) {
        note(failure);
        memory.release(chunk.length);
        if (state() == Step.RECEIVING) {
            restartTimer();
        }
        request.served().publish(reply, NOTHING, NOTHING);
        return true;
    }

    /** Completes when the messages of the chunk are written. */
    private CompletableFuture<Void> take(byte[] chunk) {
        if (problem != null) {
            return CompletableFuture.completedFuture(null);
        }
        if (storeFiles != null) {
            return storeFiles.add(chunk);
        }
        archive.add(chunk, 0, chunk.length);
        return unpack();
    }

    /**
     * A small chunk can decompress to any size, so it is unpacked in batches, each of which is written, and thereby checked against the limits,
     * before the next.
     */
    private CompletableFuture<Void> unpack() {
        List<ArchiveEntry> batch = new ArrayList<>();
        boolean hasMore = readBatch(batch);
        Consumer<Stream> write = stream -> batch.forEach(each -> StreamRestore.append(stream, each.toMessage()));
        Lane lane = context.lane();
        return (hasMore ? restore.runDurably(write) : restore.run(write))
                .whenCompleteAsync((done, failure) -> batch.forEach(each -> memory.release(each.memoryBytes())), lane)
                .thenComposeAsync(done -> hasMore ? unpack() : beginStoreFiles(), lane::executeNext);
    }

    /** Returns whether the batch is full. */
    private boolean readBatch(List<ArchiveEntry> messages) {
        long size = 0;
        while (size < BATCH_BYTES) {
            ArchiveEntry next = archive.next();
            if (next == null) {
                return false;
            }
            size += next.memoryBytes();
            if (next.isMessage()) {
                messages.add(next);
            } else {
                takeFile(next);
            }
        }
        return true;
    }

    private void takeFile(ArchiveEntry file) {
        String path = file.text();
        if (path.equals(ArchiveEntry.STATE)) {
            restore.requireSpaceFor(StreamState.read(file.payload()).bytes());
            positions = ArchivedPositions.in(file.payload()).originPositions();
        } else if (path.startsWith(ArchiveEntry.CONSUMERS)) {
            restore.add(path.substring(ArchiveEntry.CONSUMERS.length()), ConsumerArchive.fromBytes(file.payload()));
        }
    }

    private CompletableFuture<Void> beginStoreFiles() {
        if (!archive.isTar()) {
            return CompletableFuture.completedFuture(null);
        }
        storeFiles = new StoreArchiveRestore(context, request.account(), name, restore, archive, memory);
        return storeFiles.add(NOTHING);
    }

    private CompletableFuture<Step> admit() {
        if (problem == null && storeFiles == null && !archive.isComplete()) {
            problem = JetStreamError.STREAM_RESTORE.with(archive.problemAtEnd());
        }
        return problem == null ? then(admitConsumers.get(), Step.STARTING) : next(Step.FAILED);
    }

    private CompletableFuture<StreamEntry> startStream() {
        restore.run(this::skipToEnd);
        restore.run(stream -> stream.origins().restore(positions));
        return request.account().restores().finish(restore).thenCompose(StreamEntry::whenListening);
    }

    private CompletableFuture<StreamInfo> announce() {
        return Objects.requireNonNull(entry).submit(consumers -> {
            AdvisoryPublisher advisories = consumers.advisories();
            advisories.publish(AssetAction.ofStream(name, AssetAction.Action.CREATE));
            if (request.account().context().isClustered()) { // a single nats-server does not announce them
                for (ConsumerEntry consumer : consumers.all()) {
                    advisories.publish(AssetAction.ofConsumer(name, consumer.name(), AssetAction.Action.CREATE));
                }
            }
            return consumers.whenAllDurable(StreamInfos.of(consumers));
        });
    }

    private CompletableFuture<Void> place(StreamInfo local) {
        return admitted.placement().apply(local).thenAccept(json -> info = json);
    }

    /** Messages at the end may have been deleted: their sequences are not reused. The time of a mirror's last one is part of its position. */
    private void skipToEnd(Stream stream) {
        if (archived.lastSeq() > stream.store().lastSequence()) {
            long time = stream.config().mirror() == null
                    ? stream.services().clock().epochNanos()
                    : Math.max(0, TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, archived.lastTime())));
            stream.store().skipTo(archived.lastSeq(), time);
        }
    }

    private void answer(byte[] reply) {
        ApiResponse.Builder response = problem == null
                ? ApiResponse.of(TYPE).inline(info)
                : ApiResponse.of(TYPE).error(problem);
        response.build().sendFor(request, request.served(), reply, context.log());
    }
}
