package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves accounts between the pool and dedicated routes when this server or another one reloads {@code cluster.accounts}. An account leaves
 * the pool only once the other server has confirmed the request. Owned by the loop of {@link Routes}.
 */
final class AccountPins {
    /** Identifies a request for a dedicated route, and its confirmation. This server uses the name of the account. */
    private static final String REQUEST_ID = "route_acc_add_reqid";

    private static final String ACCOUNT = "route_account";
    /** Names an account that returns to the pool. A nats-server ignores it, and follows at its own reload. */
    private static final String UNPINNED = "jvm_unpinned_account";

    private final Accounts accounts;
    private final ClusterPeers peers;
    private final ServerLog log;

    AccountPins(Accounts accounts, ClusterPeers peers, ServerLog log) {
        this.accounts = accounts;
        this.peers = peers;
        this.log = log;
    }

    /** Whether {@code info} is for {@link #informed}. */
    static boolean isAbout(PeerHandshake info) {
        return !info.text(REQUEST_ID).isEmpty() || !info.text(UNPINNED).isEmpty();
    }

    /** Applies a reload of this server, whose INFO is {@code own}. */
    void reloaded(List<String> before, List<String> now, PeerHandshake own) {
        for (ClusterPeer peer : peers.all()) {
            before.stream().filter(account -> !now.contains(account)).forEach(account -> {
                peer.sendOverPool(own.with(UNPINNED, account));
                peer.unpin(account, accounts.find(account));
            });
            now.stream()
                    .filter(account -> !before.contains(account))
                    .forEach(account ->
                            peer.sendOverPool(own.with(ACCOUNT, account).with(REQUEST_ID, account)));
        }
    }

    /** Handles an INFO of {@code sender}. Returns how to dial the routes that are missing now; null if this server does not dial them. */
    @Nullable
    RouteRequest informed(Route route, ClusterPeer sender, PeerHandshake said, RouteSettings settings) {
        String unpinned = said.text(UNPINNED);
        if (!unpinned.isEmpty()) {
            sender.unpin(unpinned, accounts.find(unpinned));
            return null;
        }
        if (said.text(ACCOUNT).isEmpty()) {
            return confirmed(route, sender, said.text(REQUEST_ID), settings);
        }
        requested(route, sender, said, settings);
        return route.requestToSameServer();
    }

    /** Whatever the response, a nats-server no longer uses the pool for the account. */
    private void requested(Route route, ClusterPeer sender, PeerHandshake said, RouteSettings settings) {
        String account = said.text(ACCOUNT);
        if (settings.pinnedAccounts().contains(account)) {
            sender.pin(account);
        } else if (accounts.find(account) != null && sender.pin(account)) {
            log.warn(route.connection().label() + "Account " + Subjects.quote(account)
                    + " has a dedicated route only until these servers disconnect:"
                    + " add it to cluster.accounts here, and reload");
        }
        route.sendInfo(said.with(ACCOUNT, ""));
    }

    private @Nullable RouteRequest confirmed(Route route, ClusterPeer sender, String account, RouteSettings settings) {
        if (!settings.pinnedAccounts().contains(account)) {
            return null;
        }
        sender.pin(account);
        RouteRequest request = route.requestToSameServer();
        if (!RouteChecks.isOfOtherKind(sender.info())) {
            return request;
        }
        // A nats-server has taken the account out of all its pools, and dials only what is gossiped.
        Gossip.repeat(sender, peers.all());
        return request == null ? Gossip.requestBack(route, sender.info()) : request;
    }
}
