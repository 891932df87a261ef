package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.protocol.CloseReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports the events of one leaf node connection to the {@link LeafWatcher}. Owned by the connection's event loop. */
final class LeafEvents {
    private final PeerConnection connection;
    private final LeafNodes nodes;
    /** The description of the leaf node in events; null until authentication has completed. */
    private @Nullable SenderInfo origin;

    LeafEvents(PeerConnection connection, LeafNodes nodes) {
        this.connection = connection;
        this.nodes = nodes;
    }

    void loggedIn(PeerHandshake said, UserIdentity user) {
        origin = describe(said, user.accountName(), user.name(), user.signed());
        nodes.watcher().loggedIn(origin);
    }

    /** This server has authenticated with the remote server, for its local {@code account}. */
    void bound(Account account) {
        origin = describe(PeerHandshake.empty(), account.name(), null, null);
        nodes.watcher().loggedIn(origin);
    }

    /** @param user the user name that the leaf node sent */
    void rejected(PeerHandshake said, @Nullable String user, AuthResult.Rejected rejection) {
        AuthResult.ByCallout callout = rejection.callout();
        UserIdentity entry = callout == null ? null : callout.entry();
        if (origin == null) {
            origin = entry == null
                    ? describe(said, Account.DEFAULT_NAME, user, null)
                    : describe(said, entry.accountName(), entry.name(), entry.signed());
        }
        Account asked = callout == null ? null : nodes.host().accounts().find(callout.account());
        if (callout != null && asked != null) {
            nodes.watcher().rejectedByService(origin, asked, callout.reason());
        }
    }

    void ended(CloseReason reason) {
        if (origin != null) {
            nodes.watcher()
                    .closed(
                            origin.withRoundTrip(connection.rttNanos()),
                            figures(PeerHandshake.empty()).traffic(),
                            reason);
        }
    }

    private SenderInfo describe(
            PeerHandshake said, String account, @Nullable String user, @Nullable SignedUser signed) {
        PeerFigures socket = figures(said);
        return new SenderInfo(
                socket.start(),
                socket.ip(),
                socket.id(),
                SenderInfo.LEAF_NODE,
                account,
                user,
                said.text("name"),
                null,
                said.text("version"),
                0,
                signed,
                null);
    }

    private PeerFigures figures(PeerHandshake said) {
        return connection.figures(said, List.of(), false);
    }
}
