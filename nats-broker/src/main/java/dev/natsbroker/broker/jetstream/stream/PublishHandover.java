package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SuccessorMarks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the publishes to a stream from one of its leaders to the next. A leader that has stopped stays subscribed until its successor is, and
 * holds what arrives. The successor stores those publishes before its own.
 *
 * <p>While both are subscribed, both get each publish. Those with the successor's {@linkplain SuccessorMarks mark} are the successor's alone. One
 * without it was sent before the predecessor unsubscribed, so the successor inherits it, and drops its own copy. The content only tells which of
 * the inherited publishes that is a copy of.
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

    private record Held(HeldPublish publish, @Nullable SuccessorMarks marks) {}

    /** The queue group by which this leader has asked for marks. */
    private record OwnGroup(String name, SubjectSubscriptions subscriptions) {}

    private final StreamContext context;
    private final StreamCommit commit;
    private final Consumer<Message> receiver;
    private final List<Held> held = new ArrayList<>(0);
    private final long startSequence;

    /** How many copies of each inherited publish have not arrived here. */
    private Map<ByteBuffer, Integer> inherited = new HashMap<>();

    private @Nullable OwnGroup ownGroup;
    private @Nullable String groupOfSuccessor;
    private @Nullable Coordinator coordinator;
    private Runnable unsubscribe = () -> {};
    private Phase phase = Phase.SERVING;
    private boolean hasStarted;
    private boolean hasOpened;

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

    void receive(Message message, @Nullable SuccessorMarks marks) {
        if (!isLeftToSuccessor(marks) && !isInherited(message, marks)) {
            take(message, marks);
        }
    }

    private void take(Message message, @Nullable SuccessorMarks marks) {
        switch (phase) {
            case INHERITING -> {
                if (!hold(message, marks)) {
                    openWith(List.of());
                    receiver.accept(message);
                }
            }
            case HOLDING -> {
                if (!hold(message, marks)) {
                    reject(message);
                }
            }
            case DEDUPLICATING, SERVING, ENDED -> receiver.accept(message);
            case HANDED_OVER -> {}
        }
    }

    private boolean hold(Message message, @Nullable SuccessorMarks marks) {
        HeldPublish copy = HeldPublish.of(message);
        return coordinator != null && coordinator.reserve(copy.memoryBytes()) && held.add(new Held(copy, marks));
    }

    private List<Held> takeHeld() {
        List<Held> taken = List.copyOf(held);
        held.clear();
        if (coordinator != null) {
            coordinator.free(
                    taken.stream().mapToInt(each -> each.publish.memoryBytes()).sum());
        }
        return taken;
    }

    // ---- as the successor ----

    /** Has the publishes that are sent here marked, by joining {@code group}; completes when it has, with false if it no longer inherits. */
    public CompletableFuture<Boolean> askForMarks(String group) {
        return ask(() -> joinGroup(group)).thenCompose(joined -> joined);
    }

    private CompletableFuture<Boolean> joinGroup(String group) {
        if (!mayInherit()) {
            return CompletableFuture.completedFuture(false);
        }
        if (ownGroup == null) {
            ownGroup = new OwnGroup(
                    group,
                    new SubjectSubscriptions(context, subject -> context.host().announce(subject, group)));
            ownGroup.subscriptions.listenTo(new LinkedHashSet<>(context.config().subjects()));
        }
        return ownGroup.subscriptions.listening().thenApply(done -> true);
    }

    private void leaveGroup() {
        if (ownGroup != null) {
            ownGroup.subscriptions.listenTo(Set.of());
            ownGroup = null;
        }
    }

    /** Takes what a predecessor has {@linkplain #handOver handed over}; returns false if later publishes have been stored already. */
    public CompletableFuture<Boolean> inherit(byte[] publishes) {
        return ask(() -> openWith(HeldPublish.decode(publishes)));
    }

    /** Stops waiting for predecessors. */
    public void open() {
        execute(() -> openWith(List.of()));
    }

    /** Puts {@code earlier} before its own publishes. A leader that has stopped meanwhile holds them all for the next. */
    private boolean openWith(List<HeldPublish> earlier) {
        if (!mayInherit()) {
            return false;
        }
        hasOpened = true;
        if (phase == Phase.INHERITING) {
            phase = earlier.isEmpty() ? Phase.SERVING : Phase.DEDUPLICATING;
        }
        List<Held> own = takeHeld();
        for (HeldPublish publish : earlier) {
            inherited.merge(HeldPublish.contentOf(publish.view()), 1, Integer::sum);
            runSafely(() -> take(publish.view(), null));
        }
        own.forEach(each -> runSafely(() -> receive(each.publish.view(), each.marks)));
        if (inherited.isEmpty()) {
            stopDeduplicating();
        }
        return true;
    }

    private boolean mayInherit() {
        return !hasOpened && (phase == Phase.INHERITING || phase == Phase.HOLDING);
    }

    private void runSafely(Runnable task) {
        context.services().lane().runSafely(task);
    }

    /** Whether {@code message} is this server's own copy of an inherited publish, of which there is one for each. */
    private boolean isInherited(Message message, @Nullable SuccessorMarks marks) {
        if (inherited.isEmpty() || (marks != null && ownGroup != null && marks.include(ownGroup.name))) {
            return false;
        }
        ByteBuffer content = HeldPublish.contentOf(message);
        boolean isInherited = inherited.containsKey(content);
        inherited.computeIfPresent(content, (same, copies) -> copies == 1 ? null : copies - 1);
        return isInherited;
    }

    /** Called when no copy of an inherited publish can be in flight any more. */
    public void forgetInherited() {
        execute(this::stopDeduplicating);
    }

    private void stopDeduplicating() {
        inherited = new HashMap<>();
        leaveGroup();
        phase = phase == Phase.DEDUPLICATING ? Phase.SERVING : phase;
    }

    // ---- as the predecessor ----

    /** Called when the stream has stopped. {@code unsubscribing} runs now, or when the publishes have been handed over. */
    void stop(boolean isDeleted, Runnable unsubscribing) {
        unsubscribe = () -> {
            leaveGroup(); // first, because a mark says that this leader gets the publish
            unsubscribing.run();
        };
        if (hasStarted && coordinator != null && coordinator.stopped(this, isDeleted)) {
            phase = Phase.HOLDING;
            commit.deferFailures();
        } else {
            phase = Phase.ENDED;
            unsubscribe.run();
            takeHeld().forEach(each -> receiver.accept(each.publish.view()));
        }
    }

    /** Leaves the publishes that are marked for {@code group} to the successor, which is about to join it. */
    public CompletableFuture<Boolean> leaveTo(String group) {
        return ask(() -> {
            groupOfSuccessor = group;
            return true;
        });
    }

    boolean isLeftToSuccessor(@Nullable SuccessorMarks marks) {
        return marks != null && marks.include(groupOfSuccessor);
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
            return Optional.of(
                    HeldPublish.encode(held.stream().map(Held::publish).toList()));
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
            List<Held> left = takeHeld();
            if (!areInherited) {
                left.forEach(each -> reject(each.publish.view()));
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
