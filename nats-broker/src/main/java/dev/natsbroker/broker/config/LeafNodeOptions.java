package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leaf node settings: the listener for inbound leaf nodes, and the remotes that this server connects to as a leaf node.
 *
 * @param host address to bind to
 * @param port TCP port; 0 for none, -1 for a random free port
 * @param advertise {@code host[:port]} advertised to leaf nodes; null for the listen address
 * @param noAdvertise whether to hide the other servers of the cluster from leaf nodes
 * @param users the users that may connect as leaf nodes; empty for all client users
 * @param authTimeout the authentication timeout; null for the default
 * @param tls TLS of the port; null for none
 * @param isolates whether the interest of one leaf node is withheld from the other leaf nodes
 * @param reconnect the delay before reconnecting to a remote
 * @param minVersion the minimum server version of a leaf node; null for any
 * @param remotes the servers that this one connects to
 * @param account the account of leaf nodes if no authentication is required; null for the default account
 * @param authRequired whether leaf nodes must authenticate even if clients need not
 * @param writeDeadline how long a write to a leaf node connection may stall while data is pending; null for the deadline of clients
 * @param compression the compression of inbound connections
 */
public record LeafNodeOptions(
        String host,
        int port,
        @Nullable String advertise,
        boolean noAdvertise,
        List<LeafUser> users,
        @Nullable Duration authTimeout,
        @Nullable TlsOptions tls,
        boolean isolates,
        Duration reconnect,
        @Nullable String minVersion,
        List<LeafRemoteOptions> remotes,
        @Nullable String account,
        boolean authRequired,
        @Nullable Duration writeDeadline,
        CompressionOptions compression) {

    /** The default leaf node port. */
    public static final int DEFAULT_PORT = 7422;

    /** Validates the ranges and copies the collections. */
    public LeafNodeOptions {
        port = LeafNodeKeys.PORT.checked(port);
        reconnect = LeafNodeKeys.RECONNECT.checked(reconnect);
        users = List.copyOf(users);
        remotes = List.copyOf(remotes);
    }

    /** Returns the default options. */
    public static LeafNodeOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Whether a leaf node listener or any remote is configured. */
    public boolean enabled() {
        return port != 0 || !remotes.isEmpty();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .host(host)
                .port(port)
                .advertise(advertise)
                .noAdvertise(noAdvertise)
                .users(users)
                .authTimeout(authTimeout)
                .tls(tls)
                .isolates(isolates)
                .reconnect(reconnect)
                .minVersion(minVersion)
                .remotes(remotes)
                .account(account)
                .authRequired(authRequired)
                .writeDeadline(writeDeadline)
                .compression(compression);
    }

    /** Builds {@link LeafNodeOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder host(String host) {
            return with(LeafNodeKeys.HOST, host);
        }

        public Builder port(int port) {
            return with(LeafNodeKeys.PORT, port);
        }

        public Builder advertise(@Nullable String advertise) {
            return with(LeafNodeKeys.ADVERTISE, advertise);
        }

        public Builder noAdvertise(boolean noAdvertise) {
            return with(LeafNodeKeys.NO_ADVERTISE, noAdvertise);
        }

        public Builder users(List<LeafUser> users) {
            return with(LeafNodeKeys.USERS, users);
        }

        public Builder authTimeout(@Nullable Duration authTimeout) {
            return with(LeafNodeKeys.AUTH_TIMEOUT, authTimeout);
        }

        public Builder tls(@Nullable TlsOptions tls) {
            return with(LeafNodeKeys.TLS, tls);
        }

        public Builder isolates(boolean isolates) {
            return with(LeafNodeKeys.ISOLATE, isolates);
        }

        public Builder reconnect(Duration reconnect) {
            return with(LeafNodeKeys.RECONNECT, reconnect);
        }

        public Builder minVersion(@Nullable String minVersion) {
            return with(LeafNodeKeys.MIN_VERSION, minVersion);
        }

        public Builder remotes(List<LeafRemoteOptions> remotes) {
            return with(LeafNodeKeys.REMOTES, remotes);
        }

        public Builder account(@Nullable String account) {
            return with(LeafNodeKeys.ACCOUNT, account);
        }

        public Builder authRequired(boolean authRequired) {
            return with(LeafNodeKeys.AUTH_REQUIRED, authRequired);
        }

        public Builder writeDeadline(@Nullable Duration writeDeadline) {
            return with(LeafNodeKeys.WRITE_DEADLINE, writeDeadline);
        }

        public Builder compression(CompressionOptions compression) {
            return with(LeafNodeKeys.COMPRESSION, compression);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public LeafNodeOptions build() {
            return new LeafNodeOptions(
                    get(LeafNodeKeys.HOST),
                    get(LeafNodeKeys.PORT),
                    get(LeafNodeKeys.ADVERTISE),
                    get(LeafNodeKeys.NO_ADVERTISE),
                    get(LeafNodeKeys.USERS),
                    get(LeafNodeKeys.AUTH_TIMEOUT),
                    get(LeafNodeKeys.TLS),
                    get(LeafNodeKeys.ISOLATE),
                    get(LeafNodeKeys.RECONNECT),
                    get(LeafNodeKeys.MIN_VERSION),
                    get(LeafNodeKeys.REMOTES),
                    get(LeafNodeKeys.ACCOUNT),
                    get(LeafNodeKeys.AUTH_REQUIRED),
                    get(LeafNodeKeys.WRITE_DEADLINE),
                    get(LeafNodeKeys.COMPRESSION));
        }
    }
}
