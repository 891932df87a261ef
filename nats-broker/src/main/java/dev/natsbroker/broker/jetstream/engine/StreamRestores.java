package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The streams of an account that are being restored: they are written, but not visible yet. A later create or restore with the same name takes
 * the name over. Owned by the control lane.
 */
public final class StreamRestores {
    private final JetStreamAccount account;
    private final Map<String, StreamRestore> running = new HashMap<>();

    StreamRestores(JetStreamAccount account) {
        this.account = account;
    }

    /**
     * Starts to restore a stream that was {@link StreamAdmission#forRestore admitted}.
     *
     * @throws JetStreamException if this server has a stream of that name
     */
    public StreamRestore begin(StreamConfig config) {
        account.requireEnabled();
        if (account.find(config.name()) != null) {
            throw JetStreamError.STREAM_NAME_EXIST_RESTORE_FAILED.toException();
        }
        abort(config.name());
        Instant created = account.context().clock().now();
        StreamRestore restore =
                new StreamRestore(config, created, account.make(config, created, StreamDefinition.RESTORING));
        running.put(config.name(), restore);
        return restore;
    }

    /**
     * Completes a restore: starts the stream if it fits beside the account's other streams, and otherwise removes it entirely.
     *
     * @throws JetStreamException if it does not fit
     */
    public CompletableFuture<StreamEntry> finish(StreamRestore restore) {
        StreamConfig config = restore.config();
        if (running.get(config.name()) != restore) {
            throw JetStreamError.STREAM_NAME_EXIST_RESTORE_FAILED.toException();
        }
        try {
            if (!account.context().isClustered()) { // a cluster checks this when it adds the stream to its catalog
                account.admission().requireFits(config);
            }
        } catch (JetStreamException e) {
            abort(restore);
            throw JetStreamError.STREAM_RESTORE.toException("error adding stream: " + e.error());
        }
        running.remove(config.name());
        StreamEntry entry = new StreamEntry(account, config, restore.created());
        account.register(entry);
        return account.changes()
                .add(restore.steps()
                        .thenCompose(done -> restore.opened())
                        .thenCompose(stream -> stream.services().lane().ask(() -> {
                            RestoreChecks.requireAllowed(restore.consumers(), config, account);
                            StreamConsumers consumers = new StreamConsumers(entry, stream);
                            restore.consumers().forEach(consumers::restore);
                            account.context().stores().endRestore(stream);
                            stream.start();
                            return consumers;
                        }))
                        .handleAsync(
                                (consumers, failure) -> {
                                    if (consumers == null) {
                                        account.forget(entry);
                                        entry.failed();
                                        discard(restore);
                                        throw rejectionOf(failure);
                                    }
                                    entry.opened(consumers.stream(), consumers);
                                    return entry;
                                },
                                account.runner()));
    }

    private static JetStreamException rejectionOf(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof JetStreamException rejection
                ? rejection
                : JetStreamError.STREAM_RESTORE.toException(cause == null ? "unknown error" : FailureText.of(cause));
    }

    /** Aborts a restore and discards its data. */
    public void abort(StreamRestore restore) {
        if (running.remove(restore.config().name(), restore)) {
            discard(restore);
        }
    }

    /** Aborts any restore with this name. */
    void abort(String name) {
        StreamRestore restore = running.remove(name);
        if (restore != null) {
            discard(restore);
        }
    }

    /** Aborts all restores. */
    void abortAll() {
        List.copyOf(running.values()).forEach(this::abort);
    }

    private void discard(StreamRestore restore) {
        account.deleting(
                restore.config().name(),
                restore.opened()
                        .thenCompose(stream -> stream.services().lane().ask(() -> {
                            stream.stop(true);
                            return stream;
                        })));
    }
}
