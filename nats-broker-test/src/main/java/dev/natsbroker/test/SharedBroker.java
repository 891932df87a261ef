package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The broker shared by the test contexts of this JVM; it starts with the first and stops with the last. Each context has its own account and
 * user, which are removed, along with its streams, when the context closes. Thread-safe: opening and closing are serialized.
 */
final class SharedBroker {
    private static final int DELETE_SECONDS_MAX = 30;
    private static final Object LOCK = new Object();

    /** A broker and the accounts that are open on it. */
    private record Shared(TestBroker broker, Set<String> accounts) {}

    private static @Nullable Shared current;
    private static long opened;

    private SharedBroker() {}

    static TestAccount open(boolean jetStream) {
        synchronized (LOCK) {
            Shared shared = current;
            if (shared == null || !shared.broker().broker().isRunning()) { // a test may have stopped it
                shared = new Shared(start(), new HashSet<>());
                current = shared;
            }
            opened++;
            String name = "TEST-" + opened;
            TestAccount.Login login = new TestAccount.Login(
                    name, "test-" + opened, UUID.randomUUID().toString(), null);
            AccountOptions account = AccountOptions.of(name, UserOptions.of("test-" + opened, login.password()))
                    .withJetStream(jetStream ? JetStreamAccountOptions.unlimited() : null);
            NatsBroker broker = shared.broker().broker();
            broker.reload(broker.options().toBuilder().account(account).build());
            shared.accounts().add(name);
            Shared its = shared;
            return TestAccount.on(shared.broker(), login, () -> close(its, name));
        }
    }

    private static TestBroker start() {
        TestBroker broker = TestBroker.start(EmbeddedSettings.DEFAULT.options(), false, 1);
        broker.cluster().server(1).log().passwordsAreGenerated();
        return broker;
    }

    private static void close(Shared shared, String account) {
        synchronized (LOCK) {
            shared.accounts().remove(account);
            NatsBroker broker = shared.broker().broker();
            if (shared.accounts().isEmpty()) {
                current = current == shared ? null : current;
                shared.broker().close();
            } else if (broker.isRunning()) {
                deleteStreams(broker, account);
                Map<String, AccountOptions> others =
                        new LinkedHashMap<>(broker.options().accounts());
                others.remove(account);
                broker.reload(broker.options().toBuilder().accounts(others).build());
            }
        }
    }

    private static void deleteStreams(NatsBroker broker, String name) {
        JetStreamView view = Objects.requireNonNull(broker.view().jetStream());
        JetStreamAccount account = view.engine().account(name);
        if (account == null) {
            return;
        }
        account.context()
                .lane()
                .ask(() -> CompletableFuture.allOf(List.copyOf(account.streams()).stream()
                        .map(account::delete)
                        .toArray(CompletableFuture[]::new)))
                .thenCompose(deleted -> deleted)
                .orTimeout(DELETE_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }
}
