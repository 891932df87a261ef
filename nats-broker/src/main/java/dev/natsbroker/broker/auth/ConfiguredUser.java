package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.UserOptions;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A configured user, prepared for authentication.
 *
 * @param name its name, or its public NKey
 * @param identity the identity of a peer that authenticates as this user
 * @param connectionTypes the kinds of connections that it may use; empty for all
 */
record ConfiguredUser(String name, UserIdentity identity, Password password, Set<ConnectionType> connectionTypes) {
    /** The {@code no_auth_user} of a server that only defines its system account. */
    static final ConfiguredUser IMPLICIT = withSecret("nats-noauth", null, false);

    /** @throws IllegalArgumentException when the permissions are invalid */
    static ConfiguredUser of(UserOptions options, String account, @Nullable PermissionOptions defaults) {
        PermissionOptions granted = options.permissions() == null ? defaults : options.permissions();
        Password password = new Password(options.password());
        LoginProof proof = options.nkey() == null
                ? new LoginProof.Secret(password.configured())
                : new LoginProof.Signature(options.nkey());
        UserIdentity identity = UserIdentity.of(
                        options.identity(),
                        account,
                        granted == null ? null : permissions(granted, options),
                        UserLimits.NONE.withRate(options.rate()),
                        proof)
                .requiringProxy(options.proxyRequired());
        return new ConfiguredUser(options.identity(), identity, password, options.connectionTypes());
    }

    /** The single user, or the holder of the token, of the default account. */
    static ConfiguredUser withSecret(String name, @Nullable String secret, boolean proxyRequired) {
        return of(
                new UserOptions(name, secret, null, null, Set.of(), proxyRequired, PublishRate.NONE),
                BrokerOptions.GLOBAL_ACCOUNT,
                null);
    }

    private static Permissions permissions(PermissionOptions granted, UserOptions user) {
        try {
            return Permissions.of(granted);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "invalid permissions for user \"" + user.identity() + "\": " + e.getMessage(), e);
        }
    }

    boolean isNkey() {
        return identity.proof() instanceof LoginProof.Signature;
    }

    boolean allows(ConnectionType type) {
        return connectionTypes.isEmpty() || connectionTypes.contains(type);
    }
}
