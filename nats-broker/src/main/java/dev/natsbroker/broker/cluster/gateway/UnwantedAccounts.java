package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerConnection;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/** Signals another cluster to stop sending messages of accounts that this server does not have. Owned by the connection's event loop. */
final class UnwantedAccounts {
    /** Limits the memory for account names, which the remote server controls. Messages of further accounts are dropped silently. */
    private static final int CHARACTERS_MAX = 64 << 10;

    private final PeerConnection connection;
    private final Set<String> told = new HashSet<>();
    private int characters;

    UnwantedAccounts(PeerConnection connection) {
        this.connection = connection;
    }

    /** Handles a message for this unknown account. */
    void reject(String account) {
        if (characters + account.length() <= CHARACTERS_MAX && told.add(account)) {
            characters += account.length();
            send("A- ", account);
        }
    }

    /** Handles the creation of the account. */
    void welcome(String account) {
        if (told.remove(account)) {
            characters -= account.length();
            send("A+ ", account);
        }
    }

    private void send(String verb, String account) {
        connection.send((verb + account + "\r\n").getBytes(StandardCharsets.UTF_8));
    }
}
