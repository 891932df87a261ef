package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.transport.TlsDialer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a remote, with the files that they name.
 *
 * @param credentials the contents of the credentials file; null for none
 * @param key signs the nonce; null for none
 */
record RemoteSetup(
        LeafRemoteOptions options,
        @Nullable CredentialsFile credentials,
        @Nullable NKey key,
        TlsDialer tls) {

    /** The name of the local account. */
    static String accountOf(LeafRemoteOptions options) {
        return Objects.requireNonNullElse(options.account(), Account.DEFAULT_NAME);
    }

    /** Whether a connection that was opened with this setup may stay open with {@code other}. */
    boolean connectsLike(RemoteSetup other) {
        return options.connectsLike(other.options) && Objects.equals(credentials, other.credentials);
    }

    /** Omits all secrets. */
    @Override
    public String toString() {
        return "remote " + options.urls() + " of account " + accountOf(options);
    }
}
