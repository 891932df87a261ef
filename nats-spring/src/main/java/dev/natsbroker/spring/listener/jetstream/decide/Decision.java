package dev.natsbroker.spring.listener.jetstream.decide;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.listener.jetstream.WrongPartitionException;
import dev.natsbroker.spring.listener.jetstream.answer.Answer;
import dev.natsbroker.spring.listener.jetstream.answer.Answers;
import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.method.TerminalFailures;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.SchemaOutage;
import dev.natsbroker.spring.support.converter.SchemaWait;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The whole rule by which a listener answers. It counts failures and asks the error handler, but sends nothing. Thread-safe. */
public final class Decision {
    private static final Logger log = OneLineLogger.of(Decision.class);
    private static final List<Class<? extends Throwable>> RETRY_LATER = List.of(RetryLaterException.class);

    private final ListenerSettings settings;
    private final OutageRule outages;

    public Decision(ListenerSettings settings) {
        this.settings = settings;
        this.outages = new OutageRule(settings);
    }

    public Answer answerTo(Outcome outcome, Delivery delivery, Stop stop) {
        return switch (outcome) {
            case Outcome.Succeeded _ -> Answer.ACKNOWLEDGE;
            case Outcome.Failed(Throwable cause) -> afterFailure(delivery, cause, stop);
            case Outcome.GivenUp(Throwable cause) -> giveUp(delivery, cause);
            case Outcome.NotDue schedule ->
                schedule.delay() != null && delivery.canGoBack()
                        ? new Answer.Postpone(schedule.delay())
                        : new Answer.Pass();
            case Outcome.Behind _ -> new Answer.LeaveForNextStart();
            case Outcome.TakenOver _ -> new Answer.None(null);
        };
    }

    /** Whether the application has named this failure in {@code pauseOn}. */
    public boolean isNamedOutage(Throwable failure) {
        return outages.namedIn(failure) != null;
    }

    /**
     * Whether the rest of a batch has to wait with a message that has failed. The error handler is asked now, and not again for the answer. At a
     * stop, messages that would be lost get their calls.
     */
    public boolean holdsBack(Batch batch, Delivery delivery, Throwable failure, Stop stop) {
        boolean mayWait = stop == Stop.NOT_BEGUN
                || delivery.answers().isOrdered()
                || batch.all().stream().noneMatch(Delivery::mustStay);
        if (!mayWait || delivery.isSettled()) {
            return false;
        }
        delivery.action = actionFor(delivery, failure);
        return delivery.action instanceof ErrorAction.Pause;
    }

    private Answer afterFailure(Delivery delivery, Throwable failure, Stop stop) {
        Answers consumer = delivery.answers();
        ErrorAction chosen = delivery.action;
        delivery.action = null;
        // Interrupted code rarely throws an InterruptedException, so the type of the failure says nothing.
        boolean isInterrupted = stop == Stop.INTERRUPTING;
        if (consumer.isOrdered() && (isInterrupted || (stop == Stop.WAITING && outageIn(delivery, failure) != null))) {
            return new Answer.LeaveForNextStart();
        }
        if (isInterrupted && delivery.canGoBack()) {
            return new Answer.GiveBack(failure.toString());
        }
        consumer.countFailure(delivery, failure);
        if (delivery.isSettled()) {
            return new Answer.None(failure);
        }
        return switch (chosen == null ? actionFor(delivery, failure) : chosen) {
            case ErrorAction.Retry(Duration delay) -> new Answer.Retry(failure, delay);
            case ErrorAction.Pause _ -> pause(delivery, failure, stop);
            case ErrorAction.Discard(String reason) -> new Answer.Discard(reason);
            case ErrorAction.DeadLetter _ -> giveUp(delivery, failure);
        };
    }

    /** A message waits for its schema in place only if a nak is not possible, or would use up one of its deliveries. */
    private @Nullable Throwable outageIn(Delivery delivery, Throwable failure) {
        boolean waitsForSchema = SchemaWait.isIncoming(failure)
                && (!delivery.canGoBack() || delivery.answers().areDeliveriesLimited());
        return waitsForSchema ? SchemaOutage.in(failure) : outages.namedIn(failure);
    }

    private ErrorAction actionFor(Delivery delivery, Throwable failure) {
        if (outageIn(delivery, failure) != null) {
            return new ErrorAction.Pause();
        }
        if (!delivery.canGoBack()) {
            return new ErrorAction.DeadLetter();
        }
        if (TerminalFailures.contains(RETRY_LATER, failure)) {
            return withinLimit(
                    delivery, new ErrorAction.Retry(delivery.answers().delayForLater(delivery)));
        }
        ErrorAction action = askHandler(delivery, failure);
        if (!(action instanceof ErrorAction.Pause)) {
            delivery.answers().countAttempt(delivery);
        }
        return action;
    }

    private ErrorAction askHandler(Delivery delivery, Throwable failure) {
        try {
            long attempts = delivery.answers().attemptsOf(delivery) + 1L;
            ErrorAction action =
                    settings.errorHandler().onFailure(CopiedHeaders.mark(delivery.message()), failure, attempts);
            return withinLimit(delivery, action);
        } catch (Throwable e) { // including errors: the thread must survive
            log.error("The error handler of listener '{}' failed on {}", settings.id(), delivery, e);
            return new ErrorAction.Retry(settings.retryInterval());
        }
    }

    private static ErrorAction withinLimit(Delivery delivery, @Nullable ErrorAction action) {
        return action == null || (action instanceof ErrorAction.Retry && delivery.mustStay())
                ? new ErrorAction.DeadLetter()
                : action;
    }

    private Answer pause(Delivery delivery, Throwable failure, Stop stop) {
        Answer withoutCall = delivery.mustStay()
                ? giveUp(delivery, failure)
                : new Answer.Retry(failure, delivery.answers().delayForLater(delivery));
        return stop != Stop.NOT_BEGUN && delivery.mustStay()
                ? withoutCall
                : new Answer.Wait(Objects.requireNonNullElse(outageIn(delivery, failure), failure), withoutCall);
    }

    private Answer giveUp(Delivery delivery, Throwable failure) {
        // After the last delivery, the server would not keep it pending either.
        boolean isSkipped = settings.skipsFailed() || delivery.answers().isLast(delivery);
        boolean isMisplaced = failure instanceof WrongPartitionException;
        if (!delivery.canGoBack() || (isSkipped && !delivery.answers().deletesTerminated() && !isMisplaced)) {
            return new Answer.GiveUp(failure, new Answer.Skip(failure));
        }
        Duration retryDelay =
                isSkipped || isMisplaced ? null : settings.errorHandler().delayWithoutDeadLetters(failure);
        return new Answer.GiveUp(failure, new Answer.Keep(failure, retryDelay));
    }
}
