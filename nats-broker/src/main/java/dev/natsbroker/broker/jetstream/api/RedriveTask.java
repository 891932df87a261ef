package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.api.RedriveRange.Selected;
import dev.natsbroker.broker.jetstream.consumer.DeadLetter;
import dev.natsbroker.broker.jetstream.consumer.Redrive;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One redrive: takes dead letters to their consumers, oldest first, and removes each when its consumer durably has the message. Every step can
 * be repeated, so the task itself is not stored. Owned by the control lane.
 */
final class RedriveTask {
    static final String RESPONSE = "dev.natsbroker.api.v1.redrive_response";

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private enum State {
        RUNNING,
        DONE,
        CANCELLED,
        FAILED
    }

    private final ApiContext context;
    private final StreamAdmin admin;
    private final StreamEntry stream;
    private final RedriveRange range;
    private final long nanosPerMessage;
    private final List<Selected> page = new ArrayList<>();
    private CompletableFuture<?> step = CompletableFuture.completedFuture(null);
    private State state = State.RUNNING;
    private long selected;
    private long redriven;
    private long skipped;
    private @Nullable String problem;
    private @Nullable String lastSkip;

    RedriveTask(ApiContext context, StreamAdmin admin, StreamEntry stream, RedriveRequest request) {
        this.context = context;
        this.admin = admin;
        this.stream = stream;
        this.range = new RedriveRange(request);
        this.nanosPerMessage = request.rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) / request.rate;
    }

    CompletableFuture<ApiResponse> start() {
        CompletableFuture<Long> counted = stream.ask(range::begin)
                .thenApplyAsync(
                        count -> {
                            selected = count;
                            return 0L;
                        },
                        context.lane());
        continueAfter(counted);
        return counted.thenApply(pause -> status());
    }

    /** Responds after the step in progress, so that the counts are final. */
    CompletableFuture<ApiResponse> cancel() {
        state = isRunning() ? State.CANCELLED : state;
        return step.handleAsync((done, failure) -> status(), context.lane());
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    ApiResponse status() {
        return ApiResponse.of(RESPONSE)
                .member("state", state.name().toLowerCase(Locale.ROOT))
                .member("redriven", redriven)
                .member("skipped", skipped)
                .member("remaining", state == State.DONE ? 0 : selected - redriven - skipped)
                .optional("reason", problem == null ? lastSkip : problem)
                .build();
    }

    /** @param work completes with the least time from its start to the next step, in nanoseconds */
    private void continueAfter(CompletableFuture<Long> work) {
        long begun = context.clock().nanoTime();
        step = work;
        work.whenCompleteAsync(
                (nanos, failure) -> {
                    if (failure != null) {
                        fail(Retries.causeOf(failure).getMessage());
                    } else if (nanos > 0 && redriven + skipped < selected) {
                        context.lane()
                                .timers()
                                .after(
                                        Math.max(
                                                0,
                                                begun + nanos - context.clock().nanoTime()),
                                        this::next);
                    } else {
                        next();
                    }
                },
                context.lane());
    }

    private void fail(@Nullable String reason) {
        state = State.FAILED;
        problem = reason;
        page.clear();
    }

    private void next() {
        if (isRunning()) {
            continueAfter(page.isEmpty() ? read() : send(page.get(0).origin()));
        } else {
            page.clear();
        }
    }

    private CompletableFuture<Long> read() {
        return stream.ask(range::nextPage)
                .thenApplyAsync(
                        found -> {
                            page.addAll(found);
                            state = found.isEmpty() && isRunning() ? State.DONE : state;
                            return 0L;
                        },
                        context.lane());
    }

    private CompletableFuture<Long> send(String origin) {
        List<Selected> sent =
                page.stream().filter(each -> each.origin().equals(origin)).toList();
        List<DeadLetter> letters = sent.stream().map(Selected::letter).toList();
        return Retries.guarded(() -> admin.redrive(stream.account(), origin, letters))
                .exceptionallyCompose(failure -> outcomesAfter(Retries.causeOf(failure), sent.size()))
                .thenComposeAsync(outcomes -> settle(sent, outcomes), context.lane());
    }

    private static CompletableFuture<List<Redrive.Outcome>> outcomesAfter(Throwable failure, int count) {
        if (failure instanceof JetStreamException rejection) {
            if (rejection.error().is(JetStreamError.STREAM_NOT_FOUND)) {
                return CompletableFuture.completedFuture(Collections.nCopies(count, Redrive.Outcome.UNKNOWN));
            }
            if (rejection.error().is(JetStreamError.CLUSTER_NOT_AVAILABLE)) {
                return CompletableFuture.completedFuture(List.of());
            }
        }
        return CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Long> settle(List<Selected> sent, List<Redrive.Outcome> outcomes) {
        List<Long> taken = new ArrayList<>();
        for (int i = 0; i < outcomes.size(); i++) {
            page.remove(sent.get(i));
            if (outcomes.get(i) == Redrive.Outcome.REDRIVEN) {
                taken.add(sent.get(i).sequence());
            } else {
                skip(sent.get(i), outcomes.get(i));
            }
        }
        redriven += taken.size();
        problem = outcomes.isEmpty()
                ? "waiting: stream " + sent.get(0).origin() + " or its consumer "
                        + sent.get(0).letter().consumer() + " is full or unavailable"
                : null;
        long nanos = outcomes.isEmpty() ? RETRY_NANOS : taken.size() * nanosPerMessage;
        return stream.ask(consumers -> RedriveRange.remove(consumers, taken))
                .thenCompose(durable -> durable)
                .thenApply(durable -> nanos);
    }

    private void skip(Selected letter, Redrive.Outcome outcome) {
        skipped++;
        lastSkip = "skipped message " + letter.sequence()
                + (outcome == Redrive.Outcome.GONE
                        ? ": its original was removed, or no longer matches the consumer"
                        : ": no consumer knows it as its dead letter");
    }
}
