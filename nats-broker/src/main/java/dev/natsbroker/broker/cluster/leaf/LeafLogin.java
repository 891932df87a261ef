package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.auth.UserLimits;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Ends the connection of a leaf node when the token that it has shown holds no longer. Owned by the connection's event loop. */
final class LeafLogin {
    private final PeerConnection connection;
    private final LeafNodes nodes;
    private final UserIdentity user;
    private Timers.@Nullable Timer expiry;

    LeafLogin(PeerConnection connection, LeafNodes nodes, UserIdentity user) {
        this.connection = connection;
        this.nodes = nodes;
        this.user = user;
    }

    /** Looks at the user as the accounts in force see it. */
    void check() {
        Authenticator authenticator = nodes.authenticator();
        UserIdentity present = user.signed() == null ? user : authenticator.find(user);
        if (present != null) {
            awaitExpiry(present.limits());
            return;
        }
        fail(
                switch (authenticator.refusalOf(user)) {
                    case REVOKED -> ProtocolError.AUTHENTICATION_REVOKED;
                    case ACCOUNT_ENDED -> ProtocolError.ACCOUNT_EXPIRED;
                    default -> ProtocolError.AUTHORIZATION_VIOLATION;
                });
    }

    private void awaitExpiry(UserLimits limits) {
        end();
        long expires = TimeUnit.SECONDS.toNanos(limits.expiresSeconds());
        if (expires == 0) {
            return;
        }
        if (nodes.clock().epochNanos() < expires) {
            expiry = connection.loop().timers().towards(expires, () -> awaitExpiry(limits));
        } else {
            fail(limits.endsWithAccount() ? ProtocolError.ACCOUNT_EXPIRED : ProtocolError.AUTHENTICATION_EXPIRED);
        }
    }

    private void fail(ProtocolError error) {
        connection.fail(error);
        connection.flush();
    }

    /** Waits no longer. */
    void end() {
        connection.loop().timers().cancel(expiry);
    }
}
