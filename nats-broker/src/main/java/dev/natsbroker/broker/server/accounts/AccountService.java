package dev.natsbroker.broker.server.accounts;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.server.service.ControlLane;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.Service;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Keeps the accounts and their limits, mappings, exports and imports in line with the options. */
public final class AccountService implements Service {
    private final AccountSetup setup;
    private final Sharing sharing;

    /** @param clusterName the name of the server's cluster; null if it is standalone */
    public AccountService(
            BrokerOptions options,
            Environment environment,
            String serverId,
            Supplier<@Nullable String> clusterName,
            ControlLane control,
            HeapBudget heap) {
        String serverName = Objects.requireNonNullElse(options.identity().serverName(), serverId);
        this.setup = new AccountSetup(options, environment.random(), heap);
        this.sharing = new Sharing(
                setup.accounts(),
                environment.clock(),
                environment.log(),
                environment.random(),
                serverId,
                serverName,
                clusterName,
                control);
        sharing.apply(options);
    }

    /** @throws IllegalArgumentException if a subject mapping is invalid */
    public static void requireUsable(BrokerOptions options, RandomGenerator random) {
        AccountSetup.requireUsable(options, random);
    }

    public Accounts accounts() {
        return setup.accounts();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return () -> {
            setup.apply(next.options());
            sharing.apply(next.options());
        };
    }

    @Override
    public Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        setup.requireUsable(next.options(), change.accounts());
        return () -> {
            setup.apply(next.options(), change.accounts());
            sharing.apply(next.options(), change.importers());
        };
    }
}
