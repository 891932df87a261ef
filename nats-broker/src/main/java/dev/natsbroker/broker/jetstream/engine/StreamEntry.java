package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.subject.SubjectSet;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One stream in the registry of its account. Owned by the control lane, except where noted.
 *
 * <p>The configuration here is what the control lane has decided; the stream on its lane follows, in the order of the decisions. Operations on
 * a stream that is still being created wait for it.
 */
public final class StreamEntry {
    private final JetStreamAccount account;
    private final String name;
    private final Instant created;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private volatile StreamConfig config;
    private volatile SubjectSet subjects;
    private volatile @Nullable Stream stream;
    private volatile @Nullable StreamConsumers consumers;
    private volatile boolean isSuspended;
    private boolean deleted;

    StreamEntry(JetStreamAccount account, StreamConfig config, Instant created) {
        this.account = account;
        this.name = config.name();
        this.config = config;
        this.subjects = SubjectSet.of(config.subjects());
        this.created = created;
    }

    /** The account that it belongs to; callable from any thread. */
    public JetStreamAccount account() {
        return account;
    }

    /** The stream's name; callable from any thread. */
    public String name() {
        return name;
    }

    /** When it was created; callable from any thread. */
    public Instant created() {
        return created;
    }

    /** The configuration that was decided last; callable from any thread. */
    public StreamConfig config() {
        return config;
    }

    /** The stream, or null while it is being created; callable from any thread. */
    public @Nullable Stream stream() {
        return stream;
    }

    /** The consumers, or null while the stream is being created. Callable from any thread; they are owned by the stream's lane. */
    public @Nullable StreamConsumers consumers() {
        return consumers;
    }

    /** Its subjects, for overlap checks; callable from any thread. */
    public SubjectSet subjects() {
        return subjects;
    }

    void config(StreamConfig decided) {
        this.subjects = SubjectSet.of(decided.subjects());
        this.config = decided;
        account.captures(name, decided.subjects(), decided.allowMsgSchedules(), decided.metadata());
    }

    /** Whether the creation of the stream has failed. */
    public boolean wasNeverMade() {
        return deleted && stream == null;
    }

    /** Its store is being recovered, after which another entry replaces this one. Called on the stream's lane. */
    void markSuspended() {
        isSuspended = true;
    }

    boolean isSuspended() {
        return isSuspended;
    }

    void markDeleted() {
        deleted = true;
    }

    /** Called when the stream was created; starts the waiting operations. */
    void opened(Stream made, StreamConsumers itsConsumers) {
        this.consumers = itsConsumers;
        this.stream = made;
        made.services().lane().execute(() -> made.whenServing(itsConsumers::resumeRedrive));
        waiting.forEach(Runnable::run);
        waiting.clear();
    }

    /** Called when the creation has failed; the waiting operations fail because there is no stream. */
    void failed() {
        deleted = true;
        waiting.forEach(Runnable::run);
        waiting.clear();
    }

    /**
     * Runs a query on the stream's lane, after all earlier ones and not before the stream serves; the future completes on that lane. A deleted stream still reports its last
     * state, but no messages.
     *
     * @param question gets the consumers of the stream, which know the stream
     */
    public <T> CompletableFuture<T> ask(Function<StreamConsumers, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (stream != null || deleted) {
            askNow(question, answer);
        } else {
            waiting.add(() -> askNow(question, answer));
        }
        return answer;
    }

    /** Starts {@code work} on the stream's lane like {@link #ask}, and completes when that does. */
    public <T> CompletableFuture<T> submit(Function<StreamConsumers, ? extends CompletionStage<T>> work) {
        return ask(work).thenCompose(started -> started);
    }

    /** Completes when the stream has subscribed to all of its subjects. */
    public CompletableFuture<StreamEntry> whenListening() {
        return submit(led -> led.stream().listening().thenApply(done -> this));
    }

    private <T> void askNow(Function<StreamConsumers, T> question, CompletableFuture<T> answer) {
        StreamConsumers now = consumers;
        if (now == null) {
            answer.completeExceptionally(JetStreamError.STREAM_NOT_FOUND.toException());
            return;
        }
        now.stream().askWhenServing(() -> question.apply(now.requireLed())).whenComplete((value, failure) -> {
            if (failure == null) {
                answer.complete(value);
            } else {
                answer.completeExceptionally(
                        rejectionOf(Objects.requireNonNullElse(failure.getCause(), failure), now.stream()));
            }
        });
    }

    /** An operation that a failed store could not perform counts as a rejection, not as a server fault. */
    private static Throwable rejectionOf(Throwable failure, Stream asked) {
        boolean isRejected =
                failure instanceof JetStreamException || !asked.store().hasFailed();
        return isRejected ? failure : new JetStreamException(asked.storeFailure());
    }
}
