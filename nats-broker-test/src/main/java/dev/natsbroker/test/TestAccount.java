package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.UserOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The account of a test class or test context, on a dedicated or shared broker, with its faults, assertions and clock. */
final class TestAccount implements AutoCloseable {
    /** The credentials for connecting to an account. */
    record Login(
            String account,
            @Nullable String user,
            @Nullable String password,
            @Nullable String token) {
        private static final Login ANONYMOUS = new Login(Account.DEFAULT_NAME, null, null, null);

        /** Returns the given user of the options, or the first user with a password; without users, no credentials are needed. */
        static Login of(BrokerOptions options, @Nullable String user) {
            AuthorizationOptions authorization = options.authorization();
            if (authorization.token() != null) {
                return new Login(Account.DEFAULT_NAME, null, null, authorization.token());
            }
            if (authorization.user() != null) {
                return new Login(Account.DEFAULT_NAME, authorization.user(), authorization.password(), null);
            }
            List<Login> all = new ArrayList<>();
            addAll(all, Account.DEFAULT_NAME, authorization.users());
            options.accounts().values().forEach(account -> addAll(all, account.name(), account.users()));
            String system = options.effectiveSystemAccount();
            return all.stream()
                    .filter(login -> Objects.equals(login.user(), user))
                    .findFirst()
                    .or(() -> all.stream()
                            .filter(login -> !login.account().equals(system))
                            .findFirst())
                    .orElse(ANONYMOUS);
        }

        private static void addAll(List<Login> logins, String account, List<UserOptions> users) {
            for (UserOptions user : users) {
                if (user.user() != null) {
                    logins.add(new Login(account, user.user(), user.password(), null));
                }
            }
        }

        /** Omits the secrets. */
        @Override
        public String toString() {
            return user == null ? account : account + "/" + user;
        }
    }

    private final TestBroker broker;
    private final Login login;
    private final Runnable whenClosed;
    private final WatchedAccounts accounts;
    private final @Nullable NatsTestClock clock;

    private TestAccount(TestBroker broker, Login login, Runnable whenClosed) {
        this.broker = broker;
        this.login = login;
        this.whenClosed = whenClosed;
        this.accounts = new WatchedAccounts(broker);
        this.clock = broker.clock() == null ? null : new NatsTestClock(broker.clock(), broker);
        accounts.watch(login.account());
    }

    /**
     * Opens an account for an annotation's settings, on the shared broker if possible.
     *
     * @param user the user whose account to use, if the configuration has that user; null for the first user
     */
    static TestAccount open(EmbeddedSettings settings, @Nullable String user) {
        return settings.isShareable()
                ? SharedBroker.open(settings.jetStream() != JetStreamStore.NONE)
                : alone(settings.options(), settings.virtualTime(), settings.servers(), user);
    }

    /** Opens an account on a dedicated broker, which stops when the account is closed. */
    static TestAccount alone(BrokerOptions options, boolean virtualTime, int servers, @Nullable String user) {
        TestBroker broker = TestBroker.start(options, virtualTime, servers);
        BrokerOptions inForce = broker.broker().options();
        TestAccount account = on(broker, Login.of(inForce, user), broker::close);
        inForce.accounts().keySet().forEach(account.accounts::watch);
        return account;
    }

    /** Uses an existing account of a running broker; {@code whenClosed} releases its resources. */
    static TestAccount on(TestBroker broker, Login login, Runnable whenClosed) {
        return new TestAccount(broker, login, whenClosed);
    }

    NatsBroker broker() {
        return broker.broker();
    }

    /** The client URLs of the servers, including stopped ones, which may be restarted. */
    List<String> urls() {
        return broker.cluster().servers().stream()
                .map(server -> server.broker().clientUri().toString())
                .toList();
    }

    Login login() {
        return login;
    }

    NatsFaults faults() {
        return accounts.watch(login.account()).faults();
    }

    NatsAssertions assertions() {
        return accounts.watch(login.account()).assertions();
    }

    OutboxWatch outbox() {
        return accounts.outbox();
    }

    /** Releases the remaining faults of a test in all accounts. */
    void releaseFaults() {
        accounts.releaseFaults();
    }

    /** The clock of the broker, or null if it runs on the system's. */
    @Nullable
    NatsTestClock clock() {
        return clock;
    }

    @Override
    public void close() {
        accounts.close();
        whenClosed.run();
    }
}
