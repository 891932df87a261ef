package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        ListenOptions.requireOptionalPort("leafnodes port", port);
        if (reconnect.isNegative() || reconnect.isZero()) {
            throw new IllegalArgumentException(
                    "leafnodes reconnect of " + reconnect + " is not positive: use, for example, \"1s\"");
        }
        users = List.copyOf(users);
        remotes = List.copyOf(remotes);
    }

    /** Creates options that bind unauthenticated leaf nodes to the default account. */
    public LeafNodeOptions(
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
            List<LeafRemoteOptions> remotes) {
        this(
                host,
                port,
                advertise,
                noAdvertise,
                users,
                authTimeout,
                tls,
                isolates,
                reconnect,
                minVersion,
                remotes,
                null,
                false,
                null,
                CompressionOptions.of(CompressionMode.S2_AUTO));
    }

    /** Returns the default options. */
    public static LeafNodeOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Whether a leaf node listener or any remote is configured. */
    public boolean enabled() {
        return port != 0 || !remotes.isEmpty();
    }

    /**
     * Returns the server's options with the TLS of this listener and its users, if any are configured.
     *
     * @deprecated the broker derives the rules of each port itself; these options do not determine which connections are accepted
     */
    @Deprecated(since = "0.3.0")
    public BrokerOptions applyTo(BrokerOptions server) {
        BrokerOptionsBuilder applied = server.toBuilder().tls(tls).allowNonTls(false);
        if (users.isEmpty()) {
            return applied.build();
        }
        Map<String, AccountOptions> accounts = new LinkedHashMap<>();
        server.accounts().forEach((name, account) -> accounts.put(name, account.withUsers(usersOf(name))));
        return applied.accounts(accounts)
                .authorization(before -> AuthorizationOptions.builder().users(usersOf(null)))
                .build();
    }

    private List<UserOptions> usersOf(@Nullable String account) {
        List<UserOptions> found = new ArrayList<>();
        for (LeafUser user : users) {
            String own = BrokerOptions.GLOBAL_ACCOUNT.equals(user.account()) ? null : user.account();
            if (Objects.equals(own, account)) {
                found.add(user.user());
            }
        }
        return found;
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.host = host;
        builder.port = port;
        builder.advertise = advertise;
        builder.noAdvertise = noAdvertise;
        builder.users = users;
        builder.authTimeout = authTimeout;
        builder.tls = tls;
        builder.isolates = isolates;
        builder.reconnect = reconnect;
        builder.minVersion = minVersion;
        builder.remotes = remotes;
        builder.account = account;
        builder.authRequired = authRequired;
        builder.writeDeadline = writeDeadline;
        builder.compression = compression;
        return builder;
    }

    /** Builds {@link LeafNodeOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private String host = ListenOptions.DEFAULT_HOST;
        private int port;
        private @Nullable String advertise;
        private boolean noAdvertise;
        private List<LeafUser> users = List.of();
        private @Nullable Duration authTimeout;
        private @Nullable TlsOptions tls;
        private boolean isolates;
        private Duration reconnect = Duration.ofSeconds(1);
        private @Nullable String minVersion;
        private List<LeafRemoteOptions> remotes = List.of();
        private @Nullable String account;
        private boolean authRequired;
        private @Nullable Duration writeDeadline;
        private CompressionOptions compression = CompressionOptions.of(CompressionMode.S2_AUTO);

        private Builder() {}

        public Builder host(String host) {
            this.host = host;
            return this;
        }

        public Builder port(int port) {
            this.port = port;
            return this;
        }

        public Builder advertise(@Nullable String advertise) {
            this.advertise = advertise;
            return this;
        }

        public Builder noAdvertise(boolean noAdvertise) {
            this.noAdvertise = noAdvertise;
            return this;
        }

        public Builder users(List<LeafUser> users) {
            this.users = users;
            return this;
        }

        public Builder authTimeout(@Nullable Duration authTimeout) {
            this.authTimeout = authTimeout;
            return this;
        }

        public Builder tls(@Nullable TlsOptions tls) {
            this.tls = tls;
            return this;
        }

        public Builder isolates(boolean isolates) {
            this.isolates = isolates;
            return this;
        }

        public Builder reconnect(Duration reconnect) {
            this.reconnect = reconnect;
            return this;
        }

        public Builder minVersion(@Nullable String minVersion) {
            this.minVersion = minVersion;
            return this;
        }

        public Builder remotes(List<LeafRemoteOptions> remotes) {
            this.remotes = remotes;
            return this;
        }

        public Builder account(@Nullable String account) {
            this.account = account;
            return this;
        }

        public Builder authRequired(boolean authRequired) {
            this.authRequired = authRequired;
            return this;
        }

        public Builder writeDeadline(@Nullable Duration writeDeadline) {
            this.writeDeadline = writeDeadline;
            return this;
        }

        public Builder compression(CompressionOptions compression) {
            this.compression = compression;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public LeafNodeOptions build() {
            return new LeafNodeOptions(
                    host,
                    port,
                    advertise,
                    noAdvertise,
                    users,
                    authTimeout,
                    tls,
                    isolates,
                    reconnect,
                    minVersion,
                    remotes,
                    account,
                    authRequired,
                    writeDeadline,
                    compression);
        }
    }
}
