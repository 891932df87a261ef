package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Leaf nodes: the port for servers that extend this one, and servers that this one extends.
 *
 * @param host address to bind to
 * @param port TCP port; 0 for none, -1 for any free one
 * @param advertise {@code host[:port]} at which leaf nodes reach this server; null for the address that is listened on
 * @param noAdvertise whether leaf nodes are not told of the other servers of the cluster
 * @param users who may connect; empty for all who may connect as clients
 * @param authTimeout the time to sign in; null for the default
 * @param tls TLS of the port; null for none
 * @param isolates whether leaf nodes are not told of each other
 * @param reconnect the pause before a lost server is connected to again
 * @param minVersion the oldest version of a server that may connect; null for all
 * @param remotes the servers that this one connects to
 * @param account the account of leaf nodes where nobody has to log in; null for the default account
 * @param authRequired whether leaf nodes have to log in even where clients need not
 * @param writeDeadline how long another server may take nothing although bytes wait for it; null for that of clients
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
        @Nullable Duration writeDeadline) {

    /** The port unless another one is named. */
    public static final int DEFAULT_PORT = 7422;

    /** Checks the ranges and copies the collections. */
    public LeafNodeOptions {
        ListenOptions.requireOptionalPort("leafnodes port", port);
        if (reconnect.isNegative() || reconnect.isZero()) {
            throw new IllegalArgumentException("leafnodes reconnect of " + reconnect + " is no pause: use \"1s\"");
        }
        users = List.copyOf(users);
        remotes = List.copyOf(remotes);
    }

    /** Leaf nodes that do not log in get the default account. */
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
                null);
    }

    /** The values that hold when nothing is configured. */
    public static LeafNodeOptions defaults() {
        return builder().build();
    }

    /** A builder that starts with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Whether there are leaf nodes at all. */
    public boolean enabled() {
        return port != 0 || !remotes.isEmpty();
    }

    /**
     * The options of the server with the TLS of this port, and with the users that are configured here, if any.
     *
     * @deprecated the broker derives the rules of each port itself; these options do not say who gets in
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

    /** A builder that starts with these values. */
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
        return builder;
    }

    /** Builds {@link LeafNodeOptions}; each method sets the component of its name. Not thread-safe. */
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

        /** The record; throws {@link IllegalArgumentException} for a value out of range. */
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
                    writeDeadline);
        }
    }
}
