package dev.natsbroker.broker.config;

import dev.natsbroker.broker.text.PostQuantumKeys;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A user, identified either by name and password or by NKey.
 *
 * @param user name; null for an NKey user
 * @param password plain or bcrypt; null for none, which accepts an empty password
 * @param nkey public NKey of a user ({@code U…}); null for a user with a name
 * @param permissions the user's permissions; null for the default permissions
 * @param connectionTypes kinds of connections the user may use; empty for all
 * @param proxyRequired whether the user must connect through a trusted proxy
 * @param rate how fast all its connections together may publish
 */
public record UserOptions(
        @Nullable String user,
        @Nullable String password,
        @Nullable String nkey,
        @Nullable PermissionOptions permissions,
        Set<ConnectionType> connectionTypes,
        boolean proxyRequired,
        PublishRate rate) {

    /** Checks that the user has either a name or an NKey. */
    public UserOptions {
        if ((user == null) == (nkey == null)) {
            throw new IllegalArgumentException(
                    "a user needs either a name or an nkey, got user " + user + ", nkey " + nkey);
        }
        if (nkey != null && PostQuantumKeys.isKey(nkey)) {
            throw new IllegalArgumentException(PostQuantumKeys.REFUSAL);
        }
        EnumSet<ConnectionType> types = EnumSet.noneOf(ConnectionType.class);
        types.addAll(connectionTypes);
        connectionTypes = Collections.unmodifiableSet(types);
    }

    /** A user with a password and no restrictions of its own. */
    public static UserOptions of(String user, @Nullable String password) {
        return new UserOptions(user, password, null, null, Set.of(), false, PublishRate.NONE);
    }

    /** A user with a password and permissions. */
    public static UserOptions of(String user, @Nullable String password, PermissionOptions permissions) {
        return new UserOptions(user, password, null, permissions, Set.of(), false, PublishRate.NONE);
    }

    /** A user that authenticates with an NKey. */
    public static UserOptions ofNkey(String nkey) {
        return new UserOptions(null, null, nkey, null, Set.of(), false, PublishRate.NONE);
    }

    /** The name, or the public NKey of a user that has none. */
    public String identity() {
        return user != null ? user : Objects.requireNonNull(nkey);
    }

    /** Returns a copy with the given permissions. */
    public UserOptions withPermissions(@Nullable PermissionOptions newPermissions) {
        return new UserOptions(user, password, nkey, newPermissions, connectionTypes, proxyRequired, rate);
    }

    /** Returns a copy with the given rate limit. */
    public UserOptions withRate(PublishRate newRate) {
        return new UserOptions(user, password, nkey, permissions, connectionTypes, proxyRequired, newRate);
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "UserOptions[" + identity() + ", permissions=" + permissions + ", connectionTypes=" + connectionTypes
                + "]";
    }
}
