package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.CallPublishes;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.Acknowledgements;
import dev.natsbroker.spring.listener.jetstream.answer.Answer;
import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.Deliveries;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.answer.SlicedBatch;
import dev.natsbroker.spring.listener.jetstream.decide.Decision;
import dev.natsbroker.spring.listener.jetstream.decide.Outcome;
import dev.natsbroker.spring.listener.jetstream.decide.Stop;
import dev.natsbroker.spring.transaction.RolledBackException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Gives each message of a call its outcome, and has that decided and answered. A success waits for the call's publishes. Owned by a worker's thread. */
final class Outcomes {
    private static final Logger log = OneLineLogger.of(Outcomes.class);

    final CallPublishes.Collector publishes = new CallPublishes.Collector();
    final PublishingCalls publishing = new PublishingCalls();

    private final String listener;
    private final Decision decision;
    private final Counters counters;
    private final Acknowledgements acks;
    private final Consumer<Delivery> acknowledge;
    private final Supplier<Stop> stop;
    private final ScopedValue.Carrier asHandler;

    /** The deliveries of the current call that have succeeded, unless one of its publishes fails. */
    private final List<Delivery> published = new ArrayList<>();

    private @Nullable Paused paused;

    Outcomes(
            ListenerSettings settings,
            Counters counters,
            Acknowledgements acks,
            Supplier<Stop> stop,
            ScopedValue.Carrier asHandler) {
        this.listener = settings.id();
        this.decision = new Decision(settings);
        this.counters = counters;
        this.acks = acks;
        this.acknowledge = acks::add;
        this.stop = stop;
        this.asHandler = asHandler;
    }

    /** @param thrown null if the call has returned */
    void ended(Deliveries called, @Nullable Throwable thrown) {
        if (called instanceof Delivery one) {
            endedFor(one, thrown);
        } else if (called.all() instanceof SlicedBatch<?> sliced && isAcknowledgedAsOne(sliced, thrown)) {
            counters.handled.countProcessed(sliced.size());
            sliced.acknowledge(listener, counters);
        } else {
            for (int i = 0; i < called.all().size(); i++) {
                endedFor(
                        called.all().get(i),
                        thrown instanceof BatchFailureException partly
                                ? partly.getFailures().get(i)
                                : thrown);
            }
        }
    }

    /** Whether all its messages have the same outcome, and that needs only an ack. */
    private boolean isAcknowledgedAsOne(SlicedBatch<?> sliced, @Nullable Throwable thrown) {
        return thrown == null
                && publishes.isEmpty()
                && !sliced.hasRolledBackAck()
                && decision.answerTo(Outcome.SUCCEEDED, sliced.getFirst(), stop.get()) instanceof Answer.Acknowledge;
    }

    private void endedFor(Delivery delivery, @Nullable Throwable thrown) {
        Throwable failure = thrown == null && delivery.isAckRolledBack() ? new RolledBackException(listener) : thrown;
        if (failure == null && !publishes.isEmpty()) {
            published.add(delivery);
        } else {
            report(delivery, Outcome.of(failure));
        }
    }

    private void report(Delivery delivery, Outcome outcome) {
        Answer answer = decideInOrder(delivery, outcome);
        if (answer instanceof Answer.Wait wait) {
            paused = paused == null ? new Paused(new ArrayList<>(), wait.cause()) : paused;
            paused.deliveries().add(delivery);
        } else {
            delivery.answers().give(delivery, answer, acknowledge);
        }
    }

    void reportWithoutCall(Delivery delivery, Outcome outcome) {
        delivery.answers().give(delivery, decideInOrder(delivery, outcome), acknowledge);
    }

    @Nullable
    Paused takePaused() {
        Paused taken = paused;
        paused = null;
        return taken;
    }

    private Answer decideInOrder(Delivery delivery, Outcome outcome) {
        if (outcome instanceof Outcome.Failed) {
            Thread.interrupted(); // the flag would fail the nak or the dead letter, and end this worker
            acks.send(); // so that a nak or a dead letter does not overtake them
            return publishes.apart(() -> decide(delivery, outcome)); // the error handler may publish
        }
        return decide(delivery, outcome);
    }

    /** For any thread. */
    private Answer decide(Delivery delivery, Outcome outcome) {
        if (outcome instanceof Outcome.Failed) {
            counters.handled.countFailed();
            if (stop.get() != Stop.INTERRUPTING) {
                delivery.answers().checkLimit(delivery);
            }
        }
        return decision.answerTo(outcome, delivery, stop.get());
    }

    /** Whether the application has named this failure as an outage. */
    boolean isNamedOutage(Throwable failure) {
        return decision.isNamedOutage(failure);
    }

    /** Whether the rest of a batch has to wait with this message, which has failed. */
    boolean holdsBack(Batch batch, Delivery delivery, Throwable failure) {
        delivery.answers().checkLimit(delivery);
        return publishes.apart(() -> decision.holdsBack(batch, delivery, failure, stop.get()));
    }

    /** Ends the collection of a call's publishes. Its successes get their outcome from those. */
    void followPublishes() {
        CallPublishes made = publishes.take();
        if (made == null) {
            return;
        }
        List<Delivery> deliveries = List.copyOf(published);
        published.clear();
        if (made.isFinished()) {
            Throwable failure = made.failure();
            deliveries.forEach(delivery -> endedFor(delivery, failure));
        } else if (!deliveries.isEmpty()) {
            publishing.add(
                    made, deliveries, (held, failure) -> asHandler.run(() -> answerLater(held, Outcome.of(failure))));
        }
    }

    private void answerLater(List<Delivery> deliveries, Outcome outcome) {
        List<Delivery> succeeded = new ArrayList<>();
        deliveries.forEach(delivery -> delivery.answers().give(delivery, decide(delivery, outcome), succeeded::add));
        acks.sendAtOnce(succeeded);
    }

    /** Called when the worker ends. */
    void awaitPublishes() {
        try {
            if (stop.get() != Stop.INTERRUPTING) { // or a handler may have had the interrupt
                publishing.awaitAll();
            }
        } catch (InterruptedException e) {
            log.debug("Listener '{}' waits no longer for its publishes", listener, e);
        }
        Answer giveBack = new Answer.GiveBack("its publishes are not acknowledged yet");
        publishing.abandon().forEach(delivery -> delivery.answers().give(delivery, giveBack, acknowledge));
    }
}
