package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.listener.CurrentHandler;
import dev.natsbroker.spring.listener.ListenerInterceptors;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.Acknowledgements;
import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.Deliveries;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.decide.Outcome;
import dev.natsbroker.spring.listener.jetstream.decide.Stop;
import dev.natsbroker.spring.transaction.AbortedTransactions;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** All that surrounds the handler of a listener, as one ordered chain. Owned by a worker's thread, unless a method says otherwise. */
public final class CallChain {
    private final Counters counters;
    private final ScopedValue.Carrier asHandler;
    private final AbortedTransactions aborted;
    private final Outcomes outcomes;
    private final Link first;

    private ThreadContext context = ThreadContext.EMPTY;

    public CallChain(
            ListenerSettings settings,
            Handlers handlers,
            ListenerObserver observer,
            Counters counters,
            Acknowledgements acks,
            Supplier<Stop> stop) {
        this.counters = counters;
        this.asHandler = CurrentHandler.of(observer.container());
        this.aborted = new AbortedTransactions(settings.id(), counters.transactions);
        this.outcomes = new Outcomes(settings, counters, acks, stop, asHandler);

        // From the inside out. The handler's link includes the inbox and the method's own transaction.
        Link link = handlers.link();
        link = handlers.interceptors() == null ? link : intercepted(link, handlers.interceptors());
        link = Interrupts.around(link);
        link = checkingTransactions(link);
        this.first = observer.around(link, outcomes::ended);
    }

    /** Runs the loop of the worker, and then waits for the publishes of its calls. */
    public void serve(boolean collectsPublishes, Runnable loop) {
        context = ThreadContext.capture();
        ScopedValue.Carrier scope = aborted.addTo(asHandler);
        try {
            (collectsPublishes ? outcomes.publishes.addTo(scope) : scope).run(loop);
        } finally {
            scope.run(outcomes::awaitPublishes);
        }
    }

    /** Calls the handler, and answers each message now or when the call's publishes end. */
    public void call(Deliveries deliveries) {
        counters.handled.countReceived(
                deliveries instanceof Batch batch ? batch.all().size() : 1);
        try {
            first.call(deliveries);
        } catch (Exception e) { // not one of the handler, since those are outcomes
            ReflectionUtils.rethrowRuntimeException(e);
        }
        outcomes.followPublishes();
        context.restore();
    }

    /** Answers a message without a call. */
    public void skip(Delivery delivery, Outcome outcome) {
        if (outcome instanceof Outcome.Failed) {
            counters.handled.countReceived();
        }
        outcomes.reportWithoutCall(delivery, outcome);
        context.restore();
    }

    /** Repeats a call whose transaction a caught SQL error has undone, and the parts of a batch after any rollback. */
    private Link checkingTransactions(Link next) {
        return deliveries -> {
            switch (deliveries) {
                case Delivery one -> callAtMostTwice(next, one);
                case Batch batch -> new BatchRun(next, batch, counters.hasWarnedOfRollback, aborted, outcomes).run();
            }
        };
    }

    private void callAtMostTwice(Link next, Delivery delivery) throws Exception {
        try {
            aborted.beginCall();
            next.call(delivery);
        } catch (Exception e) {
            if (delivery.isSettled() || Interrupts.hasHit(delivery) || !aborted.deservesRepeat(e)) {
                throw e;
            }
            aborted.beginCall();
            next.call(delivery);
        }
    }

    private static Link intercepted(Link next, ListenerInterceptors interceptors) {
        return deliveries -> {
            switch (deliveries) {
                case Delivery one -> interceptors.around(one.message(), () -> next.call(one));
                case Batch batch ->
                    interceptors.aroundBatch(
                            batch.messages(),
                            () -> next.call(batch),
                            e -> e instanceof BatchFailureException || e instanceof RepeatedMessagesException,
                            e -> e instanceof BatchFailureException own
                                    ? BatchFailureException.beforeHandling(own.getFailures())
                                    : e);
            }
        };
    }

    /** What the last call has left without an answer because of an outage; null if nothing. */
    public @Nullable Paused takePaused() {
        return outcomes.takePaused();
    }

    /** The deliveries that wait for the publishes of their calls. For any thread. */
    public List<Delivery> publishing() {
        return outcomes.publishing.deliveries();
    }
}
