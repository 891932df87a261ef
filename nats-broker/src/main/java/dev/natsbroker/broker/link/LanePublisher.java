package dev.natsbroker.broker.link;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.routing.RoutedPublisher;
import dev.natsbroker.broker.routing.Router;
import java.util.random.RandomGenerator;

/**
 * The way from a thread that is no event loop to the clients. Owned by that thread; what it publishes leaves with
 * {@link #flush()}.
 */
public final class LanePublisher implements AccountPublishers {
    private final DeliveryBatch batch;
    private final Router router;

    /** A publisher for one more thread, which becomes one of {@code threads}. */
    public LanePublisher(PublishingThreads threads, RandomGenerator random) {
        CrossLoopDelivery crossLoop = threads.add();
        this.batch = new DeliveryBatch(crossLoop.number(), crossLoop::send);
        this.router = new Router(batch, random);
    }

    /** The thread's way to the receivers. */
    public Router router() {
        return router;
    }

    @Override
    public Publisher of(Account account) {
        return new RoutedPublisher(router, account, batch::takeStallNanos);
    }

    @Override
    public void forget(Account account) {
        router.forget(account);
    }

    @Override
    public void flush() {
        batch.flush();
    }
}
