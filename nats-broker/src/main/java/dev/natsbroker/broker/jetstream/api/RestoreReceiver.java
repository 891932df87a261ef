package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.events.StreamTransfer;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveReader;
import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.engine.StreamRestore;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives one archive in chunks, each acknowledged once its messages are written. An empty chunk ends the transfer and is answered like a
 * create request; errors in the archive are reported then. Owned by the control lane.
 */
final class RestoreReceiver {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final byte[] NOTHING = {};
    private static final String TYPE = "stream_create_response";

    private final ApiContext context;
    private final ApiRequest request;
    private final StreamRestore restore;
    private final long lastSequence;
    private final String name;
    private final String subject;
    private final StreamAdmin.Restore admitted;
    private final Supplier<CompletableFuture<Void>> admitConsumers;
    private final Instant start;
    private final RestoreMemory.Share memory;
    private final ArchiveReader archive;
    private final MessageArchiveRestore messages;

    /** Completes when all chunks so far are acknowledged. */
    private CompletableFuture<Boolean> chunks = CompletableFuture.completedFuture(true);

    private @Nullable StoreArchiveRestore storeFiles;
    private @Nullable Subscription subscription;
    private Timers.@Nullable Timer timer;
    private @Nullable ApiError problem;
    private long bytes;
    private boolean ended;

    RestoreReceiver(
            ApiContext context,
            ApiRequest request,
            StreamRestore restore,
            RestoreMemory.Share memory,
            long lastSequence,
            StreamAdmin.Restore admitted,
            Supplier<CompletableFuture<Void>> admitConsumers) {
        this.admitConsumers = admitConsumers;
        this.admitted = admitted;
        this.context = context;
        this.request = request;
        this.restore = restore;
        this.memory = memory;
        this.archive = new ArchiveReader(memory::reserve);
        this.messages = new MessageArchiveRestore(context.lane(), restore, archive, memory);
        this.lastSequence = lastSequence;
        this.name = admitted.config().name();
        this.subject = "$JS.SNAPSHOT.RESTORE." + name + '.' + context.ids().get();
        this.start = context.clock().now();
    }

    /** Starts the restore; returns the subject for the chunks. */
    String begin() {
        subscription = request.served().subscribe(subject, this::receive);
        request.advise(client -> StreamTransfer.restoreBegins(name, client));
        restartTimer();
        return subject;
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
        close();
        note(JetStreamError.STREAM_RESTORE.toException("canceled"));
        request.account().restores().abort(restore);
        chunks.thenRunAsync(
                () -> {
                    if (storeFiles != null) {
                        storeFiles.close();
                    }
                    memory.releaseAll();
                },
                context.lane());
    }

    private void close() {
        ended = true;
        context.lane().timers().cancel(timer);
        if (subscription != null) {
            request.served().unsubscribe(subscription);
        }
        Instant end = context.clock().now();
        request.advise(client -> StreamTransfer.restoreEnds(name, start, end, bytes, client));
    }

    private void receive(Message message) {
        if (ended) {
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
            close();
            chunks.thenRunAsync(() -> finish(reply), context.lane());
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
            problem = errorOf(failure);
        }
    }

    private boolean taken(byte[] chunk, byte[] reply, @Nullable Throwable failure) {
        note(failure);
        memory.release(chunk.length);
        if (!ended) {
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
        return messages.unpack().thenComposeAsync(done -> beginStoreFiles(), context.lane());
    }

    private CompletableFuture<Void> beginStoreFiles() {
        if (!archive.isTar()) {
            return CompletableFuture.completedFuture(null);
        }
        storeFiles = new StoreArchiveRestore(context, request.account(), name, restore, archive, memory);
        return storeFiles.add(NOTHING);
    }

    private void finish(byte[] reply) {
        if (storeFiles != null) {
            storeFiles
                    .finish()
                    .whenCompleteAsync(
                            (done, failure) -> {
                                note(failure);
                                complete(reply);
                            },
                            context.lane());
            storeFiles.close();
            return;
        }
        if (problem == null && !archive.isComplete()) {
            problem = JetStreamError.STREAM_RESTORE.with(archive.problemAtEnd());
        }
        complete(reply);
    }

    private void complete(byte[] reply) {
        Retries.guarded(admitConsumers).whenComplete((done, failure) -> {
            note(failure);
            conclude(reply);
        });
    }

    private void conclude(byte[] reply) {
        memory.releaseAll();
        if (problem != null) {
            request.account().restores().abort(restore);
            answer(reply, failure(problem));
            return;
        }
        restore.run(this::skipToEnd);
        finished()
                .thenCompose(StreamEntry::whenListening)
                .thenCompose(entry -> announce(entry)
                        .thenComposeAsync(info -> admitted.completion().apply(entry, info), context.lane()))
                .thenApply(info -> ApiResponse.of(TYPE).inline(info).build())
                .whenCompleteAsync(
                        (response, failure) -> answer(reply, response == null ? failure(errorOf(failure)) : response),
                        context.lane());
    }

    private CompletableFuture<StreamInfo> announce(StreamEntry entry) {
        return entry.submit(consumers -> {
                    consumers.advisories().publish(AssetAction.ofStream(name, AssetAction.Action.CREATE));
                    if (entry.account().context().isClustered()) { // a single nats-server does not announce them
                        for (ConsumerEntry consumer : consumers.all()) {
                            consumers
                                    .advisories()
                                    .publish(AssetAction.ofConsumer(name, consumer.name(), AssetAction.Action.CREATE));
                        }
                    }
                    return consumers.whenAllDurable(StreamInfos.of(consumers, false, ""));
                });
    }

    private CompletableFuture<StreamEntry> finished() {
        try {
            return request.account().restores().finish(restore);
        } catch (JetStreamException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Messages at the end may have been deleted: their sequences are not reused. */
    private void skipToEnd(Stream stream) {
        if (lastSequence > stream.store().lastSequence()) {
            stream.store().skipTo(lastSequence, stream.services().clock().epochNanos());
        }
    }

    private static ApiResponse failure(ApiError error) {
        return ApiResponse.of(TYPE).error(error).build();
    }

    private void answer(byte[] reply, ApiResponse response) {
        request.served().publish(reply, NOTHING, response.json());
    }

    private static ApiError errorOf(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof JetStreamException rejection
                ? rejection.error()
                : JetStreamError.STREAM_RESTORE.with(textOf(failure));
    }

    private static String textOf(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause == null || cause.getMessage() == null ? String.valueOf(cause) : cause.getMessage();
    }
}
