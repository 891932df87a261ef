package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.ConnectionType;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which one port admits connections.
 *
 * @param type the kind of connections that it serves
 * @param users the users with a name or an NKey
 * @param hasOwnUsers whether these belong to this port alone, so that no auth callout or operator is consulted
 * @param mapsCertificates whether the peer's certificate names its user ({@code verify_and_map})
 * @param pinned the only keys that certificates may have
 * @param singleUser the single user, in addition to the table; null for none
 * @param tokenHolder the user of a peer that presents the token; null if there is no token
 * @param noAuthUser the user of a peer without credentials; null if such a peer is rejected
 * @param openAccount the account of every peer if the port is open; null if it is not. Nothing else opens a port.
 */
record PortPolicy(
        ConnectionType type,
        UserTable users,
        boolean hasOwnUsers,
        boolean mapsCertificates,
        PinnedKeys pinned,
        @Nullable ConfiguredUser singleUser,
        @Nullable ConfiguredUser tokenHolder,
        @Nullable ConfiguredUser noAuthUser,
        @Nullable String openAccount) {

    boolean admitsAnonymous() {
        return openAccount != null || noAuthUser != null;
    }

    LoginRequirements requirements() {
        ConfiguredUser anonymous = noAuthUser;
        return new LoginRequirements(
                openAccount == null,
                users.hasNkeys(),
                anonymous != null && anonymous != ConfiguredUser.IMPLICIT,
                openAccount != null || anonymous != null && !anonymous.isNkey() && anonymous.allows(type),
                null);
    }

    PortPolicy withUsers(UserTable others) {
        return new PortPolicy(
                type, others, hasOwnUsers, mapsCertificates, pinned, singleUser, tokenHolder, noAuthUser, openAccount);
    }
}
