package dev.natsbroker.broker.mqtt.legacy;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.mqtt.store.InternalClient;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Recognizes the servers of other kinds that share an account's sessions, by what they subscribe to. Thread-safe. */
public final class LegacyPeers {
    private final Account account;
    private final String takeovers;
    private final Set<String> seenNatsServers = ConcurrentHashMap.newKeySet();

    /** @param prefix the beginning of the subjects between the servers */
    public LegacyPeers(Account account, String prefix) {
        this.account = account;
        this.takeovers = prefix + "takeover.*";
    }

    /** Whether one has release 0.3.0, which subscribes to takeovers with another wildcard, and knows no parts of records. */
    public boolean includeOlderRelease() {
        return InternalClient.hasSubscriber(account, takeovers);
    }

    /** A nats-server would not notice that its sessions were removed, so it keeps them even while it is out of reach. */
    public boolean haveIncludedNatsServer(String id) {
        if (InternalClient.hasSubscriber(account, "$MQTT.JSA." + id + ".>")) {
            seenNatsServers.add(id);
        }
        return seenNatsServers.contains(id);
    }
}
