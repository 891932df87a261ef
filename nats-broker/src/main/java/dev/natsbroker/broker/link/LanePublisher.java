package dev.natsbroker.broker.link;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.routing.RoutedPublisher;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.runtime.Timers;
import java.util.random.RandomGenerator;

/** Publishes to clients from a thread that is not an event loop. Owned by that thread; messages are sent on {@link #flush()}. */
public final class LanePublisher implements AccountPublishers {
    private final DeliveryBatch batch;
    private final Router router;

    /** Creates a publisher for a new thread, and registers it with {@code threads}. */
    public LanePublisher(PublishingThreads threads, RandomGenerator random) {
        CrossLoopDelivery crossLoop = threads.add();
        this.batch = new DeliveryBatch(crossLoop.number(), crossLoop::wakeLoops);
        this.router = new Router(batch, random);
    }

    /** The router of this thread. */
    public Router router() {
        return router;
    }

    @Override
    public Publisher of(Account account) {
        return new RoutedPublisher(router, account, batch::takeStallNanos);
    }

    @Override
    public void sweep() {
        router.sweep();
    }

    /** Sweeps periodically from now on, by the timers of its thread. */
    public void keepSweeping(Timers timers) {
        router.keepSweeping(timers);
    }

    @Override
    public void flush() {
        batch.flush();
    }
}
