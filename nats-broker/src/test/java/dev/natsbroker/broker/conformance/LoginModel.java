package dev.natsbroker.broker.conformance;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Who is admitted, and to which account: the rules of all ports on one page. */
final class LoginModel {
    private LoginModel() {}

    enum Port {
        CLIENT,
        WEBSOCKET,
        LEAF,
        LEAF_BY_WEBSOCKET;

        boolean isLeaf() {
            return this == LEAF || this == LEAF_BY_WEBSOCKET;
        }

        boolean isWebSocket() {
            return this == WEBSOCKET || this == LEAF_BY_WEBSOCKET;
        }
    }

    /** What a peer sends. At a port with TLS it also shows the certificate of {@link Who#CERTIFIED}. */
    enum Shown {
        NO_CONNECT,
        NOTHING,
        PASSWORD,
        WRONG_PASSWORD,
        NAME_ALONE,
        NAME_OF_A_CERTIFICATE,
        TOKEN,
        WRONG_TOKEN,
        WEBSOCKET_USER,
        LEAF_USER,
        JWT,
        UNSIGNED_JWT;

        /** A JWT means nothing outside of operator mode. */
        boolean isAnonymous() {
            return this == NO_CONNECT || this == NOTHING || this == JWT || this == UNSIGNED_JWT;
        }

        boolean hasPassword() {
            return this == PASSWORD || this == WRONG_PASSWORD || this == WEBSOCKET_USER || this == LEAF_USER;
        }
    }

    /** What happens while peers are connected. */
    enum Change {
        /** The same configuration is loaded again. */
        NONE,
        /** Secrets change, users of certificates go, JWTs are revoked, the auth callout says no, and an open server gets a token. */
        REVOKE,
        /** All users who have permissions lose that to publish. */
        RESTRICT
    }

    /** The rule that admits a peer, and which changes take away its right to publish. */
    enum Who {
        ANYBODY(Change.REVOKE),
        TOKEN_HOLDER(Change.REVOKE),
        USER(Change.REVOKE, Change.RESTRICT),
        CERTIFIED(Change.REVOKE, Change.RESTRICT),
        GUEST(Change.RESTRICT),
        IMPLICIT_GUEST,
        USER_OF_THE_PORT;

        private final Set<Change> lostBy;

        Who(Change... lostBy) {
            this.lostBy = Set.of(lostBy);
        }

        boolean publishesAfter(Change change) {
            return !lostBy.contains(change);
        }

        Admitted in(String account) {
            return new Admitted(this, account);
        }
    }

    record Admitted(Who who, String account) {}

    /** Null if the peer is rejected. */
    static @Nullable Admitted of(LoginSetup setup, Port port, Shown shown) {
        if (port.isLeaf() && shown == Shown.NO_CONNECT) {
            return null;
        }
        Admitted alice = when(shown == Shown.PASSWORD, Who.USER.in("A"));
        Admitted byToken = when(shown == Shown.TOKEN, Who.TOKEN_HOLDER.in("$G"));
        Admitted ofLeafPort = when(shown == Shown.LEAF_USER, Who.USER_OF_THE_PORT.in("SYS"));
        Admitted admin = when(shown == Shown.PASSWORD, Who.USER.in("SYS"));
        Admitted besideAdmin = shown.isAnonymous() ? Who.IMPLICIT_GUEST.in("$G") : admin;
        return switch (setup) {
            case OPEN, ONLY_A_TIMEOUT -> Who.ANYBODY.in("$G");
            case OPEN_WITH_LEAF_ACCOUNT -> Who.ANYBODY.in(port.isLeaf() ? "B" : "$G");
            case OPEN_WITH_EMPTY_BLOCKS_OF_PORTS -> when(port == Port.CLIENT, Who.ANYBODY.in("$G"));
            case EMPTY_BLOCK, EMPTY_USERS, EMPTY_TOKEN -> null;
            case TOKEN -> byToken;
            case USERS -> when(shown == Shown.PASSWORD, Who.USER.in("$G"));
            case ACCOUNTS -> alice;
            case GUEST_WITHOUT_WEBSOCKET -> shown.isAnonymous() ? when(!port.isWebSocket(), Who.GUEST.in("B")) : alice;
            case GUEST_OF_WEBSOCKET -> shown.isAnonymous() ? when(port.isWebSocket(), Who.GUEST.in("B")) : alice;
            case GUEST_WITH_EMPTY_BLOCKS_OF_PORTS ->
                shown.isAnonymous() ? when(port == Port.CLIENT, Who.GUEST.in("B")) : alice;
            case SYSTEM_ONLY -> besideAdmin;
            case SYSTEM_ONLY_WITH_EMPTY_USERS, SYSTEM_ONLY_WITH_A_TIMEOUT -> admin;
            case SYSTEM_ONLY_WITH_LEAF_USER -> port.isLeaf() ? ofLeafPort : besideAdmin;
            case SECRET_FOR_EACH_PORT ->
                switch (port) {
                    case CLIENT -> byToken;
                    case WEBSOCKET -> when(shown == Shown.WEBSOCKET_USER, Who.USER_OF_THE_PORT.in("$G"));
                    case LEAF, LEAF_BY_WEBSOCKET -> when(shown == Shown.LEAF_USER, Who.USER_OF_THE_PORT.in("$G"));
                };
            case CERTIFICATES_OF_CLIENTS -> port == Port.CLIENT ? certified(shown) : alice;
            case CERTIFICATES_OF_WEBSOCKET -> port == Port.WEBSOCKET ? certified(shown) : alice;
            // By WebSocket a leaf node has no certificate here, and nothing else counts for it.
            case CERTIFICATES_OF_LEAF_NODES -> port.isLeaf() ? when(port == Port.LEAF, certified(shown)) : alice;
            case CERTIFICATES_OF_LEAF_NODES_BY_WEBSOCKET -> port.isLeaf() ? certified(shown) : alice;
            case CERTIFICATES_AND_ONE_LEAF_USER ->
                port.isLeaf() ? when(shown == Shown.LEAF_USER, Who.USER_OF_THE_PORT.in("B")) : alice;
            case CALLOUT -> alice;
            case CALLOUT_WITH_GUEST -> shown.isAnonymous() ? Who.USER.in("B") : alice;
            case OPERATOR -> when(shown == Shown.JWT, Who.USER.in(LoginSetup.TENANT.publicKey()));
        };
    }

    /** The certificate decides, whatever name is said. Its user has no password, so any is wrong. */
    private static @Nullable Admitted certified(Shown shown) {
        return when(shown != Shown.NO_CONNECT && !shown.hasPassword(), Who.CERTIFIED.in("B"));
    }

    private static @Nullable Admitted when(boolean condition, @Nullable Admitted admitted) {
        return condition ? admitted : null;
    }
}
