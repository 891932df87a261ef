package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
 * <p>No timeout proves that a slow server has nothing more. A publish with a reply subject is rejected when it has waited too long. One without is
 * inherited <em>late</em>, after the successor has begun to store its own, so the predecessor stays subscribed until no unmarked one arrives.
 *
 * <pre>
 *   INHERITING ──► DEDUPLICATING ──► SERVING ──► HOLDING ──► HANDED_OVER ──► ENDED
 *        └──────────────┴─────── stop ───────────►  └───────────────────────►
 * </pre>
 *
 * <p>Without a {@link Coordinator} a stream only serves. Owned by the lane; the public methods are thread-safe, and complete on the lane.
 *
 * <p>If the leader changes again before a late publish is passed on, both former leaders may hold it. It can then be stored twice, because its
 * content does not tell a copy from an equal message.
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
        boolean reserve(int bytes, HeapBudget heap);

        /** Releases reserved memory. */
        void free(int bytes);

        /** How many more publishes the streams of this server may remember for a late predecessor. */
        Semaphore digests();
    }

    /** The first {@code count} of the publishes that a successor is to inherit. */
    @SuppressWarnings("ArrayRecordComponent") // these records are never compared
    public record PublishPage(byte[] publishes, int count, boolean isLast) {}

    private enum Phase {
        /** Holds publishes, because a predecessor may have earlier ones. */
        INHERITING,
        /** Stores publishes, while a predecessor may have more, or copies of inherited ones may be in flight. */
        DEDUPLICATING,
        SERVING,
        /** Has stopped, and holds publishes for a successor. */
        HOLDING,
        /** Holds the late publishes, whose senders did not know the successor yet. */
        HANDED_OVER,
        ENDED
    }

    private record Held(HeldPublish publish, @Nullable SuccessorMarks marks, long sinceNanos) {}

    /** The queue group by which this leader has asked for marks. */
    private record OwnGroup(String name, SubjectSubscriptions subscriptions) {}

    private final StreamContext context;
    private final StreamCommit commit;
    private final UncommittedPublishes uncommitted;
    private final Consumer<Message> receiver;
    private final List<Held> held = new ArrayList<>(0);
    private final long startSequence;

    /** What the successor is to inherit, and has not confirmed. */
    private final Queue<HeldPublish> offered = new ArrayDeque<>(0);

    /** Null unless it may inherit, or receive a copy of what it has inherited. */
    private @Nullable PublishCopies copies;

    private @Nullable OwnGroup ownGroup;
    private @Nullable String groupOfSuccessor;
    private @Nullable Coordinator coordinator;
    private Runnable unsubscribe = () -> {};
    private Phase phase = Phase.SERVING;
    private boolean hasStarted;
    private boolean hasOpened;
    private boolean opensForRequest;
    private volatile boolean hasHeldWithoutReply;
    private volatile boolean isAwaited;

    /** @param receiver stores a publish, or rejects it if the stream has stopped */
    PublishHandover(
            StreamContext context, StreamCommit commit, UncommittedPublishes uncommitted, Consumer<Message> receiver) {
        this.context = context;
        this.commit = commit;
        this.uncommitted = uncommitted;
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
            copies = new PublishCopies(coordinator.digests());
            coordinator.started(this, startSequence, subscribed);
        }
    }

    /** Whether publishes go straight to the stream, and need not pass {@link #receive}. */
    boolean isServing() {
        return phase == Phase.SERVING;
    }

    void receive(Message message, @Nullable SuccessorMarks marks) {
        if (phase == Phase.HOLDING && message.hasReply()) {
            isAwaited = true;
        }
        if (!isInherited(message, marks) && !isLeftToSuccessor(marks)) {
            take(message, marks);
        }
    }

    /** Takes a publish that still waited to be stored when the stream stopped. If it was inherited, {@link #receive} would drop it as a copy. */
    void takeBack(Message message) {
        openWith(List.of()); // first, because that passes what is held to receive
        take(message, null);
    }

    private void take(Message message, @Nullable SuccessorMarks marks) {
        switch (phase) {
            case INHERITING -> {
                if ((opensForRequest && message.hasReply()) || !hold(message, marks)) {
                    openWith(List.of());
                    receive(message, marks);
                }
            }
            case HOLDING -> {
                if (!hold(message, marks)) {
                    reject(message);
                }
            }
            case DEDUPLICATING, SERVING -> receiver.accept(message);
            case ENDED -> {
                if (groupOfSuccessor == null) {
                    receiver.accept(message);
                }
            }
            case HANDED_OVER -> {
                if (!message.hasReply() && !hold(message, marks)) {
                    reject(message);
                }
            }
        }
    }

    private boolean hold(Message message, @Nullable SuccessorMarks marks) {
        if (!message.hasReply()) {
            hasHeldWithoutReply = true;
        }
        HeldPublish copy = HeldPublish.of(message);
        return coordinator != null
                && coordinator.reserve(copy.memoryBytes(), context.host().heap())
                && held.add(new Held(copy, marks, context.services().clock().nanoTime()));
    }

    private List<HeldPublish> takeHeld() {
        return takeHeld(any -> true).stream().map(Held::publish).toList();
    }

    private List<Held> takeHeld(Predicate<Held> wanted) {
        List<Held> taken = held.stream().filter(wanted).toList();
        held.removeIf(wanted);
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
        if (copies == null || phase == Phase.ENDED) {
            return CompletableFuture.completedFuture(false);
        }
        if (ownGroup == null) {
            ownGroup = new OwnGroup(
                    group,
                    new SubjectSubscriptions(context, subject -> context.host().announce(subject, group)));
            ownGroup.subscriptions.listenTo(new LinkedHashSet<>(Partition.subjectsWithRouted(context.config())));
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

    /** The same for a page that is not the last, so that it keeps holding its own publishes. */
    public CompletableFuture<Boolean> inheritPage(byte[] publishes) {
        return ask(() -> {
            if (phase != Phase.INHERITING || copies == null) {
                return false;
            }
            for (HeldPublish publish : HeldPublish.decode(publishes)) {
                copies.inherit(publish.view());
                runSafely(() -> receiver.accept(publish.view()));
            }
            return true;
        });
    }

    /** Takes {@linkplain #offerLate late} publishes; returns false if it can no longer tell which of them it has. */
    public CompletableFuture<Boolean> inheritLate(byte[] publishes) {
        return ask(() -> {
            if (copies == null || phase == Phase.ENDED) {
                return false;
            }
            List<HeldPublish> late = HeldPublish.decode(publishes);
            if (!late.isEmpty() && !openWith(late)) {
                late.forEach(this::takeInherited);
            }
            return true;
        });
    }

    /** Stops waiting for predecessors as soon as a publisher waits for a reply. */
    public void openForRequest() {
        execute(() -> {
            opensForRequest = true;
            if (held.stream().anyMatch(each -> each.publish.hasReply())) {
                openWith(List.of());
            }
        });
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
            phase = Phase.DEDUPLICATING;
        }
        List<Held> own = takeHeld(any -> true);
        earlier.forEach(this::takeInherited);
        own.forEach(each -> runSafely(() -> receive(each.publish.view(), each.marks)));
        return true;
    }

    private void takeInherited(HeldPublish publish) {
        if (copies == null || copies.inherit(publish.view())) {
            runSafely(() -> take(publish.view(), null));
        }
    }

    private boolean mayInherit() {
        return !hasOpened && (phase == Phase.INHERITING || phase == Phase.HOLDING);
    }

    private void runSafely(Runnable task) {
        context.services().lane().runSafely(task);
    }

    /** Whether {@code message} is this server's own copy of an inherited publish, of which there is one for each. */
    private boolean isInherited(Message message, @Nullable SuccessorMarks marks) {
        boolean isOwn = marks != null && ownGroup != null && marks.include(ownGroup.name);
        return hasOpened && !isOwn && copies != null && !copies.receive(message);
    }

    /** Called when no predecessor has more, and no copy of an inherited publish can be in flight. */
    public void stopInheriting() {
        execute(this::stopDeduplicating);
    }

    private void stopDeduplicating() {
        openWith(List.of());
        if (copies != null) {
            copies.close();
            copies = null;
        }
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
            uncommitted.clear();
            unsubscribe.run();
            takeHeld().forEach(each -> receiver.accept(each.view()));
        }
    }

    /** Leaves the publishes that are marked for {@code group} to the successor, which is about to join it. */
    public CompletableFuture<Boolean> leaveTo(String group) {
        return ask(() -> {
            groupOfSuccessor = group;
            isAwaited = commit.hasDeferred() || held.stream().anyMatch(each -> each.publish.hasReply());
            return true;
        });
    }

    /** Whether a publisher waits for a reply that depends on the handover, here or at the successor. Known after {@link #leaveTo}. */
    public boolean isAwaited() {
        return isAwaited;
    }

    boolean isLeftToSuccessor(@Nullable SuccessorMarks marks) {
        return marks != null && marks.include(groupOfSuccessor);
    }

    /**
     * Acknowledges the publishes in doubt that the successor has. If another leader has stored anything in between, that may
     * be what is held here, and only what nobody would send again is handed over, late.
     *
     * @param lastSequence the stream's last sequence when the successor started
     * @param isNextTerm whether the successor is known to be the first to run the stream after this one
     * @return whether the successor may {@link #inherit} the {@linkplain #offer offered} publishes
     */
    public CompletableFuture<Boolean> handOver(long lastSequence, boolean isNextTerm) {
        return ask(() -> {
            if (phase != Phase.HOLDING) {
                return false;
            }
            context.host().flushShare();
            openWith(List.of());
            phase = Phase.HANDED_OVER;
            offered.addAll(uncommitted.takeAfter(lastSequence));
            offered.addAll(takeHeld());
            if (!isNextTerm && lastSequence != commit.committed()) {
                return false;
            }
            commit.committedElsewhere(lastSequence);
            return true;
        });
    }

    /** The next publishes for the successor, of about this size. */
    public CompletableFuture<PublishPage> offer(int bytesMax) {
        return ask(() -> {
            List<HeldPublish> page = new ArrayList<>();
            long bytes = 0;
            for (Iterator<HeldPublish> rest = offered.iterator(); rest.hasNext() && bytes < bytesMax; ) {
                HeldPublish next = rest.next();
                page.add(next);
                bytes += next.memoryBytes();
            }
            return new PublishPage(HeldPublish.encode(page), page.size(), page.size() == offered.size());
        });
    }

    /** The successor has inherited the page that was offered last. */
    public void confirm(PublishPage page) {
        execute(() -> {
            for (int i = 0; i < page.count; i++) {
                offered.remove();
            }
        });
    }

    /** Rejects the publishes in doubt, and the requests that the successor has not inherited. Its other publishes are offered again. */
    public CompletableFuture<Boolean> settle() {
        return ask(() -> {
            commit.rejectDeferred();
            offered.stream().filter(HeldPublish::hasReply).forEach(each -> reject(each.view()));
            return offered.removeIf(HeldPublish::hasReply);
        });
    }

    /** Whether the stream has publishers whose late messages only this leader could pass on. */
    public boolean expectsLate() {
        return hasHeldWithoutReply;
    }

    /** Adds what has arrived since to the {@linkplain #offer offered} publishes; returns whether there are any. */
    public CompletableFuture<Boolean> offerLate() {
        return ask(() -> {
            context.host().flushShare();
            offered.addAll(takeHeld());
            return !offered.isEmpty();
        });
    }

    /** Rejects the publishes in doubt, and the requests that it has held for this long, because no successor has asked yet. */
    public void rejectRequests(Duration age) {
        execute(() -> {
            long now = context.services().clock().nanoTime();
            commit.rejectDeferred();
            takeHeld(each -> each.publish.hasReply() && now - each.sinceNanos >= age.toNanos())
                    .forEach(each -> reject(each.publish.view()));
        });
    }

    /** Unsubscribes, and keeps what it holds. */
    public void unsubscribe() {
        execute(() -> unsubscribe.run());
    }

    /** Unsubscribes, and rejects all that no successor has inherited. */
    public void end() {
        execute(() -> {
            phase = Phase.ENDED;
            uncommitted.clear();
            unsubscribe.run();
            commit.rejectDeferred();
            offered.forEach(each -> reject(each.view()));
            offered.clear();
            takeHeld().forEach(each -> reject(each.view()));
        });
    }

    /** Not with "no responders", which clients retry: the next leader may have received the publish too. */
    private void reject(Message message) {
        if (!message.hasReply()) {
            context.refused(
                    Level.WARN,
                    RefusalCause.PUBLISH_LOST,
                    "could not pass a message on " + Subjects.quote(message.subjectText()) + " to its next leader");
            return;
        }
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
