package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.message.Publisher;

/** The way of a simulated lane to the client. */
public record RouterPublishers(Router router) implements AccountPublishers {

    @Override
    public Publisher of(Account account) {
        return new RoutedPublisher(router, account, () -> 0);
    }

    @Override
    public void sweep() {
        router.sweep();
    }

    @Override
    public void flush() {
        router.batch().flush();
    }
}
