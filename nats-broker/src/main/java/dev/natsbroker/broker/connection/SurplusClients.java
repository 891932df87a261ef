package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.protocol.ProtocolError;
import java.util.Comparator;

/** Turns away the newest clients of accounts whose operator has lowered their limit of connections. Any thread. */
final class SurplusClients {
    private SurplusClients() {}

    static void turnAway(Clients clients) {
        for (Account account : clients.accounts().all()) {
            int max = account.limits().maxConnections();
            if (max >= 0 && account.connections() > max) {
                clients.open().stream()
                        .filter(client -> isSignedUserOf(account, client.snapshot(false)))
                        .sorted(Comparator.comparingLong(ClientConnection::id))
                        .skip(max)
                        .forEach(client -> client.loop().run(() -> close(client)));
            }
        }
    }

    private static boolean isSignedUserOf(Account account, ClientSnapshot client) {
        return client.signed() != null && client.account().equals(account.name());
    }

    private static void close(ClientConnection client) {
        if (!client.isClosing()) {
            client.session().fail(ProtocolError.MAX_ACCOUNT_CONNECTIONS);
            client.flush();
        }
    }
}
