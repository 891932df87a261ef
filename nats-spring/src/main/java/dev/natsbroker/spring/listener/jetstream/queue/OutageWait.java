package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.Outage;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.answer.FailureLog.Consequence;
import dev.natsbroker.spring.listener.jetstream.call.Paused;
import dev.natsbroker.spring.listener.jetstream.decide.Stop;
import dev.natsbroker.spring.listener.jetstream.queue.ConsumerState.Admission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Holds the deliveries of one worker between its calls during an outage. Owned by that worker's thread, unless a method says otherwise. */
final class OutageWait {
    private static final Logger log = OneLineLogger.of(OutageWait.class);

    /** The end of a shorter wait is not logged, since there may be one for each message. */
    private static final Duration NOTABLE = Duration.ofSeconds(10);

    private final String listener;
    private final NatsClock clock;
    private final Counters counters;
    private final Supplier<Stop> stop;

    /** Empty during a call. Guarded by itself. */
    private final List<ListenerDelivery> waiting = new ArrayList<>();

    /** The consumers of the call that is being repeated. */
    private List<ConsumerState> repeating = List.of();

    private volatile @Nullable ListenerWait state;

    OutageWait(ListenerParts parts, Supplier<Stop> stop) {
        this.listener = parts.settings().id();
        this.clock = parts.clock();
        this.counters = parts.counters();
        this.stop = stop;
    }

    /** Waits until the next call is due or the listener stops, and returns the deliveries that have not been answered meanwhile. */
    List<ListenerDelivery> await(Paused paused) {
        Outage outage = note(paused);
        synchronized (waiting) {
            for (Delivery each : paused.deliveries()) {
                ListenerDelivery delivery = (ListenerDelivery) each;
                if (delivery.consumer().admission() == Admission.RECEIVING || delivery.mustStay()) {
                    waiting.add(delivery);
                } else { // the listener was paused or stopped during the call
                    delivery.giveBack();
                }
            }
        }
        endRepeat();
        try {
            outage.awaitNextCall(() -> stop.get() == Stop.NOT_BEGUN && isWaiting());
        } catch (InterruptedException e) {
            log.debug("Listener '{}' waits no longer", listener, e); // the admission notices a stop
        }
        synchronized (waiting) {
            List<ListenerDelivery> left = new ArrayList<>(waiting);
            waiting.clear();
            left.removeIf(Delivery::isSettled);
            repeating = left.stream().map(ListenerDelivery::consumer).distinct().toList();
            repeating.forEach(ConsumerState::beginRepeat);
            return left;
        }
    }

    private void endRepeat() {
        List<ConsumerState> ended = repeating;
        repeating = List.of();
        ended.forEach(ConsumerState::endRepeat);
    }

    private Outage note(Paused paused) {
        ListenerWait before = state;
        Outage outage = before == null ? new Outage(clock) : before.outage();
        state = new ListenerWait(outage, paused.cause());
        counters.onWait.accept(paused.cause().getClass());
        Delivery first = paused.deliveries().getFirst();
        if (counters.failureLog.isNew(Consequence.WAIT, first, paused.cause(), clock.nanoTime())) {
            log.warn(
                    "Listener '{}' waits for the end of an outage, and then handles {} again",
                    listener,
                    first,
                    paused.cause());
        }
        return outage;
    }

    /** Called when no delivery is left to be repeated. */
    void end() {
        endRepeat();
        ListenerWait ended = state;
        state = null;
        if (ended != null && ended.outage().duration().compareTo(NOTABLE) >= 0) {
            log.info(
                    "Listener '{}' no longer waits for {}, after {} s",
                    listener,
                    ended.cause().getClass().getName(),
                    ended.outage().duration().toSeconds());
        }
    }

    /** Removes the deliveries of a consumer that can go back to the server, and returns them. For any thread. */
    List<ListenerDelivery> takeBack(ConsumerState consumer) {
        synchronized (waiting) {
            List<ListenerDelivery> taken = waiting.stream()
                    .filter(delivery -> delivery.consumer() == consumer && !delivery.mustStay())
                    .toList();
            waiting.removeAll(taken);
            return taken;
        }
    }

    /** Whether the worker is between two calls. For any thread. */
    boolean isWaiting() {
        synchronized (waiting) {
            return !waiting.isEmpty();
        }
    }

    /** Null without an outage; another object after each call. For any thread. */
    @Nullable
    ListenerWait state() {
        return state;
    }
}
