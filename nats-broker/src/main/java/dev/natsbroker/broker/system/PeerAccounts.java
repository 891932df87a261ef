package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;

/**
 * Learns from the events of other servers how many clients each account has there, so that account limits apply across all servers. Owned by
 * the lane.
 */
record PeerAccounts(SystemContext context) implements LaneReceiver {
    private static final String CONNECTIONS = "$SYS.SERVER.ACCOUNT.*.CONNS";

    private record Event(Server server, String acc, int conns, int leafnodes) {}

    private record Server(String id) {}

    /** Subscribes to the events in {@code system}. */
    void follow(Account system) {
        MessageSink sink = context.intake().sinkOf(this);
        context.subscribe(system, CONNECTIONS, 'p', sink);
        context.subscribe(system, KnownServers.SHUTDOWN, 'p', sink);
    }

    @Override
    public void receive(Message message) {
        if (message.subjectText().endsWith(".SHUTDOWN")) {
            forget(GoJson.pick(message.copyPayload(), Server.class).id);
            return;
        }
        Event event = GoJson.pick(message.copyPayload(), Event.class);
        String server = event.server.id;
        if (server.isEmpty() || server.equals(context.view().serverId())) {
            return;
        }
        Account account = context.view().accounts().find(event.acc);
        if (account != null) {
            note(account, server, event.conns, event.leafnodes);
        }
    }

    /** Discards the connection counts of a server that is gone. */
    void forget(String server) {
        context.view().accounts().all().forEach(account -> note(account, server, 0, 0));
    }

    private void note(Account account, String server, int clients, int leafNodes) {
        account.elsewhere().set(server, clients);
        account.leafNodes()
                .reported(server, leafNodes, context.view().clients().clock().nanoTime());
    }
}
