package dev.natsbroker.spring.listener.jetstream.decide;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.listener.jetstream.WrongPartitionException;
import dev.natsbroker.spring.listener.jetstream.answer.Answer;
import dev.natsbroker.spring.listener.jetstream.answer.Answers;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.method.TerminalFailures;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.SchemaWait;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;

/** The whole rule by which a listener answers. It counts failures and asks the error handler, but sends nothing. Thread-safe. */
public final class Decision {
    private static final Logger log = OneLineLogger.of(Decision.class);
    private static final List<Class<? extends Throwable>> RETRY_LATER = List.of(RetryLaterException.class);

    private final ListenerSettings settings;

    public Decision(ListenerSettings settings) {
        this.settings = settings;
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

    private Answer afterFailure(Delivery delivery, Throwable failure, Stop stop) {
        Answers consumer = delivery.answers();
        // Interrupted code rarely throws an InterruptedException, so the type of the failure says nothing.
        boolean isInterrupted = stop == Stop.INTERRUPTING;
        if (consumer.isOrdered() && (isInterrupted || (stop == Stop.WAITING && SchemaWait.isIncoming(failure)))) {
            return new Answer.LeaveForNextStart();
        }
        if (isInterrupted && delivery.canGoBack()) {
            return new Answer.GiveBack(failure.toString());
        }
        consumer.countFailure(delivery, failure);
        if (delivery.isSettled()) {
            return new Answer.None(failure);
        }
        return switch (actionFor(delivery, failure)) {
            case ErrorAction.Retry(Duration delay) -> new Answer.Retry(failure, delay);
            case ErrorAction.Discard(String reason) -> new Answer.Discard(reason);
            case ErrorAction.DeadLetter _ -> giveUp(delivery, failure);
        };
    }

    private ErrorAction actionFor(Delivery delivery, Throwable failure) {
        if (!delivery.canGoBack()) {
            return new ErrorAction.DeadLetter();
        }
        try {
            ErrorAction action = TerminalFailures.contains(RETRY_LATER, failure)
                    ? new ErrorAction.Retry(settings.retryInterval())
                    : settings.errorHandler()
                            .onFailure(
                                    CopiedHeaders.mark(delivery.message()),
                                    failure,
                                    delivery.answers().countAttempt(delivery));
            boolean givesUp = action == null
                    || (action instanceof ErrorAction.Retry
                            && delivery.answers().isLast(delivery));
            return givesUp ? new ErrorAction.DeadLetter() : action;
        } catch (Throwable e) { // including errors: the thread must survive
            log.error("The error handler of listener '{}' failed on {}", settings.id(), delivery, e);
            return new ErrorAction.Retry(settings.retryInterval());
        }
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
