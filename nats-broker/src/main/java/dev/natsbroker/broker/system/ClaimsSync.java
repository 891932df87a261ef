package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jwt.ClaimsCheck;
import dev.natsbroker.broker.jwt.StoredAccounts;
import dev.natsbroker.broker.jwt.TrustedOperators;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.monitoring.BrokerView;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Periodically requests account JWTs and deletions from the other servers, because this one may have been offline when an operator sent them. Owned by the
 * lane; files are read and written by the thread for commands.
 */
final class ClaimsSync implements LaneReceiver {
    /** Marks a deletion in a response. */
    static final String DELETED = "-";

    private static final String PACK = SystemRequest.PREFIX + "CLAIMS.PACK";
    private static final int GATHERED_MAX = 1000;

    private final Account system;
    private final StoredAccounts accounts;
    private final Supplier<TrustedOperators> operators;
    private final SystemContext context;
    private final String inbox;
    private final List<String> gathered = new ArrayList<>();

    ClaimsSync(SystemContext context, Account system, StoredAccounts accounts, Supplier<TrustedOperators> operators) {
        this.system = system;
        this.accounts = accounts;
        this.operators = operators;
        this.context = context;
        this.inbox = "$SYS._INBOX." + context.view().serverId() + ".claims";
    }

    /** Callable from any thread. */
    void start(Duration interval) {
        context.subscribe(system, inbox, 'c', context.intake().sinkOf(this));
        context.lane().execute(() -> askAfter(interval));
    }

    private void askAfter(Duration interval) {
        context.lane().timers().after(interval.toNanos(), () -> {
            askAfter(interval);
            work(this::ask);
        });
    }

    private void ask() {
        byte[] digest = accounts.digest();
        context.lane().execute(() -> context.publish(system, PACK, inbox, digest));
    }

    /** Lines of {@code account|token} and {@code -account|deletion}; an empty message ends a server's response. */
    @Override
    public void receive(Message message) {
        String text = new String(message.copyPayload(), StandardCharsets.UTF_8);
        text.lines().forEach(gathered::add);
        if (!gathered.isEmpty() && (text.isEmpty() || gathered.size() >= GATHERED_MAX)) {
            List<String> lines = List.copyOf(gathered);
            gathered.clear();
            // The JWTs come first, so that an account that was deleted and signed again keeps its clients.
            work(() -> merge(lines.stream()
                    .filter(line -> !line.startsWith(DELETED))
                    .map(ClaimsSync::tokenIn)
                    .toList()));
            work(() -> lines.stream().filter(line -> line.startsWith(DELETED)).forEach(this::delete));
        }
    }

    private static String tokenIn(String line) {
        return line.substring(line.indexOf('|') + 1).strip();
    }

    private void merge(List<String> offered) {
        int taken = accounts.merge(offered);
        if (taken > 0) {
            context.log().info("Took over " + taken + " JWTs of accounts from other servers");
        }
    }

    private void delete(String line) {
        String account = line.substring(DELETED.length()).split("\\|", 2)[0];
        String request = tokenIn(line);
        if (!accounts.lacksDeletion(account, request)) {
            return;
        }
        BrokerView view = context.view();
        ClaimsCheck check =
                new ClaimsCheck(operators.get(), view.options(), view.now().getEpochSecond());
        boolean exists = !accounts.tokenOf(account).isEmpty();
        try {
            if (accounts.delete(check.reportedDeletion(account, request)) == 0 && exists) {
                context.log().info("Deleted account " + account + ", as another server has");
            }
        } catch (IllegalArgumentException e) {
            if (exists) {
                context.log()
                        .warn("Account " + account + " is deleted on another server, but stays here: "
                                + e.getMessage());
            }
        }
    }

    private void work(Runnable task) {
        context.commands().execute(() -> {
            try {
                task.run();
            } catch (IllegalArgumentException | UncheckedIOException e) {
                context.log()
                        .warn(
                                "The JWTs of accounts could not be synchronized with other servers, will retry after the resolver's interval: "
                                        + e.getMessage());
            }
        });
    }
}
