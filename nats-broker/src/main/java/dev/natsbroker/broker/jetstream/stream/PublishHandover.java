package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the publishes to a stream from one of its leaders to the next. A leader that has stopped stays subscribed until its successor is, and
 * holds what arrives. The successor stores those publishes before its own. While both are subscribed, both get each publish, so the successor
 * drops its copies of what it has inherited.
 *
 * <pre>
 *   INHERITING ──► DEDUPLICATING ──► SERVING ──► HOLDING ──► HANDED_OVER
 *        └──────────────┴─────── stop ───────────►  └──────► ENDED
 * </pre>
 *
 * <p>Without a {@link Coordinator} a stream only serves. Owned by the lane; the public methods are thread-safe, and complete on the lane.
 */
public final class PublishHandover {

    /** Connects the leaders of a stream. Called on the stream's lane. */
    public interface Coordinator {
        /**
         * The stream is starting. It stores no publishes until {@link #open} is called.
         *
         * @param lastSequence where its predecessors have left the stream
         */
        void started(PublishHandover handover, long lastSequence, CompletableFuture<Void> subscribed);

        /** The stream has stopped. Returns whether it is to hold publishes, until {@link #end} is called. */
        boolean stopped(PublishHandover handover, boolean isDeleted);

        /** Counts memory for a held publish; false if too much is held. */
        boolean reserve(int bytes);

        /** Releases reserved memory. */
        void free(int bytes);
    }

    private enum Phase {
        /** Holds publishes, because a predecessor may have earlier ones. */
        INHERITING,
        /** Stores publishes, while copies of inherited ones may still be in flight. */
        DEDUPLICATING,
        SERVING,
        /** Has stopped, and holds publishes for a successor. */
        HOLDING,
        /** The successor gets every further publish itself. */
        HANDED_OVER,
        ENDED
    }

    private final StreamContext context;
    private final StreamCommit commit;
    private final Consumer<Message> receiver;
    private final List<HeldPublish> held = new ArrayList<>(0);
    private final long startSequence;

    /** How many copies of each inherited publish have not arrived here. */
    private Map<ByteBuffer, Integer> inherited = new HashMap<>();

    private @Nullable Coordinator coordinator;
    private Runnable unsubscribe = () -> {};
    private Phase phase = Phase.SERVING;
    private boolean hasStarted;

    /** @param receiver stores a publish, or rejects it if the stream has stopped */
    PublishHandover(StreamContext context, StreamCommit commit, Consumer<Message> receiver) {
        this.context = context;
        this.commit = commit;
        this.receiver = receiver;
        this.startSequence = context.store().lastSequence();
    }

    void join(Coordinator cluster) {
        coordinator = cluster;
    }

    /** Called when the stream has begun to subscribe. */
    void start(CompletableFuture<Void> subscribed) {
        if (coordinator != null) {
            phase = Phase.INHERITING;
            hasStarted = true;
            coordinator.started(this, startSequence, subscribed);
        }
    }

    /** Whether publishes go straight to the stream, and need not pass {@link #receive}. */
    boolean isServing() {
        return phase == Phase.SERVING;
    }

    void receive(Message message) {
        if (isInherited(message)) {
            return;
        }
        switch (phase) {
            case INHERITING -> {
                if (!hold(message)) {
                    storeHeld();
                    receiver.accept(message);
                }
            }
            case HOLDING -> {
                if (!hold(message)) {
                    reject(message);
                }
            }
            case DEDUPLICATING, SERVING, ENDED -> receiver.accept(message);
            case HANDED_OVER -> {}
        }
    }

    private boolean hold(Message message) {
        HeldPublish copy = HeldPublish.of(message);
        return coordinator != null && coordinator.reserve(copy.memoryBytes()) && held.add(copy);
    }

    private List<HeldPublish> takeHeld() {
        List<HeldPublish> taken = List.copyOf(held);
        held.clear();
        if (coordinator != null) {
            coordinator.free(taken.stream().mapToInt(HeldPublish::memoryBytes).sum());
        }
        return taken;
    }

    // ---- as the successor ----

    /** Stores what a predecessor has {@linkplain #handOver handed over}; returns false if later publishes have been stored already. */
    public CompletableFuture<Boolean> inherit(byte[] publishes) {
        return ask(() -> {
            if (phase != Phase.INHERITING) {
                return false;
            }
            for (HeldPublish publish : HeldPublish.decode(publishes)) {
                inherited.merge(HeldPublish.identityOf(publish.view()), 1, Integer::sum);
                store(publish.view());
            }
            storeHeld();
            return true;
        });
    }

    /** Stops waiting for predecessors. */
    public void open() {
        execute(() -> {
            if (phase == Phase.INHERITING) {
                storeHeld();
            }
        });
    }

    private void storeHeld() {
        phase = inherited.isEmpty() ? Phase.SERVING : Phase.DEDUPLICATING;
        takeHeld().stream()
                .map(HeldPublish::view)
                .filter(message -> !isInherited(message))
                .forEach(this::store);
    }

    private void store(Message message) {
        context.services().lane().runSafely(() -> receiver.accept(message));
    }

    /** Whether {@code message} is this server's own copy of an inherited publish, of which there is one for each. */
    private boolean isInherited(Message message) {
        if (inherited.isEmpty()) {
            return false;
        }
        ByteBuffer identity = HeldPublish.identityOf(message);
        boolean isInherited = inherited.containsKey(identity);
        inherited.computeIfPresent(identity, (same, copies) -> copies == 1 ? null : copies - 1);
        return isInherited;
    }

    /** Called when no copy of an inherited publish can be in flight any more. */
    public void forgetInherited() {
        execute(() -> {
            inherited = new HashMap<>();
            phase = phase == Phase.DEDUPLICATING ? Phase.SERVING : phase;
        });
    }

    // ---- as the predecessor ----

    /** Called when the stream has stopped. {@code unsubscribing} runs now, or when the publishes have been handed over. */
    void stop(boolean isDeleted, Runnable unsubscribing) {
        unsubscribe = unsubscribing;
        if (hasStarted && coordinator != null && coordinator.stopped(this, isDeleted)) {
            phase = Phase.HOLDING;
            commit.deferFailures();
        } else {
            phase = Phase.ENDED;
            unsubscribe.run();
            takeHeld().forEach(publish -> receiver.accept(publish.view()));
        }
    }

    /**
     * Unsubscribes, and acknowledges the publishes in doubt that the successor has. If another leader has stored anything in between, that may
     * be what is held here, and nothing is handed over.
     *
     * @param lastSequence the stream's last sequence when the successor started
     * @param isNextTerm whether the successor is known to be the first to run the stream after this one
     * @return the held publishes for the successor to {@link #inherit}; empty if it must not
     */
    public CompletableFuture<Optional<byte[]>> handOver(long lastSequence, boolean isNextTerm) {
        return ask(() -> {
            if (phase != Phase.HOLDING) {
                return Optional.empty();
            }
            context.host().flushShare();
            phase = Phase.HANDED_OVER;
            unsubscribe.run();
            if (!isNextTerm && lastSequence != commit.committed()) {
                return Optional.empty();
            }
            commit.committedElsewhere(lastSequence);
            return Optional.of(HeldPublish.encode(held));
        });
    }

    /** Unsubscribes, because no successor has asked in time; {@link #end} has to follow. */
    public void unsubscribe() {
        execute(() -> unsubscribe.run());
    }

    /** Unsubscribes, and rejects the publishes in doubt; also the held ones, unless a successor has inherited them. */
    public CompletableFuture<Boolean> end(boolean areInherited) {
        return ask(() -> {
            if (phase == Phase.HOLDING) {
                phase = Phase.ENDED;
                unsubscribe.run();
            }
            commit.rejectDeferred();
            List<HeldPublish> left = takeHeld();
            if (!areInherited) {
                left.forEach(publish -> reject(publish.view()));
            }
            return true;
        });
    }

    /** Not with "no responders", which clients retry: the next leader may have received the publish too. */
    private void reject(Message message) {
        commit.refusedAtOnce(
                JetStreamError.CLUSTER_NOT_AVAILABLE.toError(),
                message.buffer(),
                message.replyOffset(),
                message.replyLength());
    }

    private <T> CompletableFuture<T> ask(Supplier<T> question) {
        return context.services().lane().ask(question);
    }

    private void execute(Runnable task) {
        context.services().lane().execute(task);
    }
}
