package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Learns from the events of other servers how many clients each account has there, so that account limits apply across all servers. Owned by
 * the lane.
 */
final class PeerAccounts implements LaneReceiver {
    private static final String CONNECTIONS = "$SYS.SERVER.ACCOUNT.*.CONNS";
    private static final String SHUTDOWN = "$SYS.SERVER.*.SHUTDOWN";
    private static final byte[] SID = {'p'};
    /** @param acc null for a shutdown */
    private record Event(Server server, @Nullable String acc, int conns, int leafnodes) {}

    private record Server(String id) {}

    private final Accounts accounts;
    private final String ownId;
    private final BrokerClock clock;

    /** @param ownId the id of this server, whose events are ignored */
    PeerAccounts(Accounts accounts, String ownId, BrokerClock clock) {
        this.clock = clock;
        this.accounts = accounts;
        this.ownId = ownId;
    }

    /** Subscribes to the events in {@code system}; {@code sink} delivers them here. */
    void follow(Account system, MessageSink sink) {
        for (String subject : new String[] {CONNECTIONS, SHUTDOWN}) {
            system.interest().add(new Subscription(sink, subject.getBytes(StandardCharsets.UTF_8), null, SID));
        }
    }

    @Override
    public void receive(Message message) {
        int payload = message.bodyOffset() + message.headersLength();
        Event event = GoJson.pick(
                Arrays.copyOfRange(message.buffer(), payload, message.bodyOffset() + message.bodyLength()),
                Event.class);
        String server = event.server.id;
        if (server.isEmpty() || server.equals(ownId)) {
            return;
        }
        if (event.acc != null) {
            Account account = accounts.find(event.acc);
            if (account != null) {
                account.elsewhere().set(server, event.conns);
                account.leafNodes().reported(server, event.leafnodes, clock.nanoTime());
            }
        } else {
            forget(server);
        }
    }

    /** Discards the connection counts of a server that is gone. */
    void forget(String server) {
        accounts.all().forEach(account -> account.elsewhere().set(server, 0));
        accounts.all().forEach(account -> account.leafNodes().reported(server, 0, clock.nanoTime()));
    }
}
