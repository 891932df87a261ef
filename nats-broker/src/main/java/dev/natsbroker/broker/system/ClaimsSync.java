package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jwt.StoredAccounts;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Periodically requests account JWTs from the other servers, because this one may have been offline when an operator pushed them. Owned by the
 * lane; files are read and written by the thread for commands.
 */
final class ClaimsSync implements LaneReceiver {
    private static final String PACK = SystemRequest.PREFIX + "CLAIMS.PACK";
    private static final int GATHERED_MAX = 1000;

    private final Account system;
    private final StoredAccounts accounts;
    private final Supplier<List<String>> operators;
    private final SystemContext context;
    private final String inbox;
    private final List<String> gathered = new ArrayList<>();

    /** @param operators the keys of trusted operators */
    ClaimsSync(SystemContext context, Account system, StoredAccounts accounts, Supplier<List<String>> operators) {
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

    /** Lines of {@code account|token}; an empty message ends a server's response. */
    @Override
    public void receive(Message message) {
        String text = new String(message.copyPayload(), StandardCharsets.UTF_8);
        text.lines()
                .forEach(line ->
                        gathered.add(line.substring(line.indexOf('|') + 1).strip()));
        if (!gathered.isEmpty() && (text.isEmpty() || gathered.size() >= GATHERED_MAX)) {
            List<String> offered = List.copyOf(gathered);
            gathered.clear();
            work(() -> merge(offered));
        }
    }

    private void merge(List<String> offered) {
        int taken = accounts.merge(offered, operators.get());
        if (taken > 0) {
            context.log().info("Took over " + taken + " JWTs of accounts from other servers");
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
