package dev.natsbroker.broker.mqtt.legacy;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.mqtt.store.InternalClient;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Recognizes the nats-servers that share an account's sessions, by what they subscribe to. Thread-safe. */
public final class LegacyPeers {
    private final Account account;
    private final Set<String> seenNatsServers = ConcurrentHashMap.newKeySet();

    public LegacyPeers(Account account) {
        this.account = account;
    }

    /** A nats-server would not notice that its sessions were removed, so it keeps them even while it is out of reach. */
    public boolean haveIncludedNatsServer(String id) {
        if (InternalClient.hasSubscriber(account, "$MQTT.JSA." + id + ".>")) {
            seenNatsServers.add(id);
        }
        return seenNatsServers.contains(id);
    }
}
