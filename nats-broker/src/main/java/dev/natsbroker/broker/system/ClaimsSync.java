package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jwt.StoredAccounts;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Periodically requests account JWTs from the other servers, because this one may have been offline when an operator pushed them. Owned by the
 * lane; files are read and written by the worker.
 */
final class ClaimsSync implements LaneReceiver {
    private static final byte[] PACK = (SystemRequest.PREFIX + "CLAIMS.PACK").getBytes(StandardCharsets.US_ASCII);
    private static final int GATHERED_MAX = 1000;

    private final Account system;
    private final StoredAccounts accounts;
    private final Supplier<List<String>> operators;
    private final SystemServices.Channels channels;
    private final ServerLog log;
    private final byte[] inbox;
    private final List<String> gathered = new ArrayList<>();

    /** @param operators the keys of trusted operators */
    ClaimsSync(
            BrokerView view,
            Account system,
            StoredAccounts accounts,
            Supplier<List<String>> operators,
            SystemServices.Channels channels,
            ServerLog log) {
        this.system = system;
        this.accounts = accounts;
        this.operators = operators;
        this.channels = channels;
        this.log = log;
        this.inbox = ("$SYS._INBOX." + view.serverId() + ".claims").getBytes(StandardCharsets.US_ASCII);
    }

    /** Callable from any thread. */
    void start(Duration interval) {
        system.interest().add(new Subscription(channels.intake().sinkOf(this), inbox, null, new byte[] {'c'}));
        channels.lane().execute(() -> askAfter(interval));
    }

    private void askAfter(Duration interval) {
        channels.lane().timers().after(interval.toNanos(), () -> {
            askAfter(interval);
            work(this::ask);
        });
    }

    private void ask() {
        OutboundMessage request =
                new OutboundMessage().to(PACK).reply(inbox, 0, inbox.length).body(new byte[0], accounts.digest());
        channels.lane().execute(() -> channels.publishers().apply(system).publish(request));
    }

    /** Lines of {@code account|token}; an empty message ends a server's response. */
    @Override
    public void receive(Message message) {
        int headers = message.headersLength();
        String text = new String(
                message.buffer(),
                message.bodyOffset() + headers,
                message.bodyLength() - headers,
                StandardCharsets.UTF_8);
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
            log.info("Took over " + taken + " JWTs of accounts from other servers");
        }
    }

    private void work(Runnable task) {
        channels.worker().execute(() -> {
            try {
                task.run();
            } catch (IllegalArgumentException | UncheckedIOException e) {
                log.warn(
                        "The JWTs of accounts could not be synchronized with other servers, will retry after the resolver's interval: "
                                + e.getMessage());
            }
        });
    }
}
