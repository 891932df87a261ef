package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.protocol.ProtocolError;
import java.util.Comparator;
import java.util.stream.Stream;

/** Closes the newest clients after a connection limit was lowered: the server's limit, or an account's limit in operator mode. Any thread. */
final class ExcessClients {
    private ExcessClients() {}

    static void turnAway(Clients clients) {
        int serverMax = Math.max(0, clients.settings().maxConnections());
        if (clients.openCount() > serverMax) {
            closeBeyond(serverMax, clients.open().stream(), ProtocolError.MAX_CONNECTIONS);
        }
        for (Account account : clients.accounts().all()) {
            int max = account.limits().maxConnections();
            if (max >= 0 && account.connections() > max) {
                closeBeyond(
                        max,
                        clients.open().stream().filter(client -> isSignedUserOf(account, client.snapshot(false))),
                        ProtocolError.MAX_ACCOUNT_CONNECTIONS);
            }
        }
    }

    private static void closeBeyond(int max, Stream<ClientConnection> counted, ProtocolError error) {
        counted.sorted(Comparator.comparingLong(ClientConnection::id))
                .skip(max)
                .forEach(client -> client.loop().run(() -> close(client, error)));
    }

    private static boolean isSignedUserOf(Account account, ClientSnapshot client) {
        return client.signed() != null && client.account().equals(account.name());
    }

    private static void close(ClientConnection client, ProtocolError error) {
        if (!client.isClosing()) {
            client.session().fail(error);
            client.flush();
        }
    }
}
