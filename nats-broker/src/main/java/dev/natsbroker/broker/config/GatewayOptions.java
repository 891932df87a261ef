package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The connections between this server's cluster and others, with which it forms a super-cluster.
 *
 * @param name the name of this server's cluster; null for none
 * @param host address to bind to
 * @param port TCP port; 0 for no super-cluster, -1 for any free one
 * @param advertise {@code host[:port]} at which other clusters reach this server; null for the address that is listened on
 * @param login how the servers of other clusters have to sign in, and this server with them; null for none
 * @param timeout the time for a server to sign in; null for the default
 * @param tls TLS of the port, and of connections to others; null for none
 * @param rejectsUnknown whether only the clusters below may connect
 * @param connectBackoff whether the pauses between attempts get longer
 * @param remotes the other clusters; one that knows all others is enough
 * @param writeDeadline how long another server may take nothing although bytes wait for it; null for that of clients
 */
public record GatewayOptions(
        @Nullable String name,
        String host,
        int port,
        @Nullable String advertise,
        @Nullable ServerLogin login,
        @Nullable Duration timeout,
        @Nullable TlsOptions tls,
        boolean rejectsUnknown,
        boolean connectBackoff,
        List<Remote> remotes,
        @Nullable Duration writeDeadline) {

    /**
     * Another cluster.
     *
     * @param name its name
     * @param urls some of its servers
     */
    public record Remote(String name, List<ServerUrl> urls) {
        /** Copies the list. */
        public Remote {
            urls = List.copyOf(urls);
        }
    }

    /** Checks the ranges and copies the list. */
    public GatewayOptions {
        ListenOptions.requireOptionalPort("gateway port", port);
        remotes = List.copyOf(remotes);
    }

    /** The components of version 0.2.0; the others have their defaults. */
    public GatewayOptions(
            @Nullable String name,
            String host,
            int port,
            @Nullable String advertise,
            @Nullable ServerLogin login,
            @Nullable Duration timeout,
            @Nullable TlsOptions tls,
            boolean rejectsUnknown,
            boolean connectBackoff,
            List<Remote> remotes) {
        this(name, host, port, advertise, login, timeout, tls, rejectsUnknown, connectBackoff, remotes, null);
    }

    /** The values that hold when nothing is configured. */
    public static GatewayOptions defaults() {
        return builder().build();
    }

    /** A builder that starts with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Whether this server belongs to a super-cluster. */
    public boolean enabled() {
        return port != 0;
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.name = name;
        builder.host = host;
        builder.port = port;
        builder.advertise = advertise;
        builder.login = login;
        builder.timeout = timeout;
        builder.tls = tls;
        builder.rejectsUnknown = rejectsUnknown;
        builder.connectBackoff = connectBackoff;
        builder.remotes = remotes;
        builder.writeDeadline = writeDeadline;
        return builder;
    }

    /** Builds {@link GatewayOptions}; each method sets the component of its name. Not thread-safe. */
    public static final class Builder {
        private @Nullable String name;
        private String host = ListenOptions.DEFAULT_HOST;
        private int port;
        private @Nullable String advertise;
        private @Nullable ServerLogin login;
        private @Nullable Duration timeout;
        private @Nullable TlsOptions tls;
        private boolean rejectsUnknown;
        private boolean connectBackoff;
        private List<Remote> remotes = List.of();
        private @Nullable Duration writeDeadline;

        private Builder() {}

        public Builder name(@Nullable String name) {
            this.name = name;
            return this;
        }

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

        public Builder login(@Nullable ServerLogin login) {
            this.login = login;
            return this;
        }

        public Builder timeout(@Nullable Duration timeout) {
            this.timeout = timeout;
            return this;
        }

        public Builder tls(@Nullable TlsOptions tls) {
            this.tls = tls;
            return this;
        }

        public Builder rejectsUnknown(boolean rejectsUnknown) {
            this.rejectsUnknown = rejectsUnknown;
            return this;
        }

        public Builder connectBackoff(boolean connectBackoff) {
            this.connectBackoff = connectBackoff;
            return this;
        }

        public Builder remotes(List<Remote> remotes) {
            this.remotes = remotes;
            return this;
        }

        public Builder writeDeadline(@Nullable Duration writeDeadline) {
            this.writeDeadline = writeDeadline;
            return this;
        }

        /** The record; throws {@link IllegalArgumentException} for a value out of range. */
        public GatewayOptions build() {
            return new GatewayOptions(
                    name,
                    host,
                    port,
                    advertise,
                    login,
                    timeout,
                    tls,
                    rejectsUnknown,
                    connectBackoff,
                    remotes,
                    writeDeadline);
        }
    }
}
