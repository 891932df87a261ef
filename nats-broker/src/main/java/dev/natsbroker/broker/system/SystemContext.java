package dev.natsbroker.broker.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * What the services and events of the system account share.
 *
 * @param lane receives the requests and sends the responses
 * @param intake delivers messages to the lane
 * @param tenantIntake the same for the requests of other accounts, which must not displace those of the system account
 * @param publishers publish from the lane to each account
 * @param worker processes requests and collects statistics, one at a time
 * @param commands executes what changes the server or its accounts, so that a revocation waits for no monitoring page
 */
public record SystemContext(
        BrokerView view,
        ServerLog log,
        ProcessStats process,
        Lane lane,
        LaneIntake intake,
        LaneIntake tenantIntake,
        Function<Account, Publisher> publishers,
        FairExecutor worker,
        Executor commands) {
    private static final byte[] NO_HEADERS = {};

    /** Subscribes for the life of the server; {@code sid} tells the subscribers apart in {@code /subsz}. Any thread. */
    public void subscribe(Account account, String subject, char sid, MessageSink sink) {
        account.interest().add(new Subscription(sink, subject.getBytes(UTF_8), null, new byte[] {(byte) sid}));
    }

    /** Publishes with a reply subject, unless that is empty; returns the number of receivers. Called on the lane. */
    public int publish(Account account, String subject, String reply, byte[] payload) {
        byte[] inbox = reply.getBytes(UTF_8);
        OutboundMessage message = new OutboundMessage().to(subject.getBytes(UTF_8));
        return publishers
                .apply(account)
                .publish(message.reply(inbox, 0, inbox.length).body(NO_HEADERS, payload));
    }
}
