package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The gateways that connect this server's cluster to other clusters to form a super-cluster.
 *
 * @param name the name of this server's cluster; null for none
 * @param host address to bind to
 * @param port TCP port; 0 for no super-cluster, -1 for a random free port
 * @param advertise {@code host[:port]} advertised to other clusters; null for the listen address
 * @param login the credentials of inbound and outbound gateway connections; null for none
 * @param timeout the authentication timeout of gateway connections; null for the default
 * @param tls TLS of inbound and outbound gateway connections; null for none
 * @param rejectsUnknown whether only the clusters in {@code remotes} may connect
 * @param connectBackoff whether the delay between connection attempts increases
 * @param remotes the remote clusters; one that knows all the others is sufficient
 * @param writeDeadline how long a write to a gateway may stall while data is pending; null for the deadline of clients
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
     * A remote cluster.
     *
     * @param name its name
     * @param urls URLs of some of its servers
     */
    public record Remote(String name, List<ServerUrl> urls) {
        /** Copies the list. */
        public Remote {
            urls = List.copyOf(urls);
        }
    }

    /** Validates the ranges and copies the list. */
    public GatewayOptions {
        ListenOptions.requireOptionalPort("gateway port", port);
        remotes = List.copyOf(remotes);
    }

    /** Creates options from the components of version 0.2.0, with defaults for the rest. */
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

    /** Returns the default options. */
    public static GatewayOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Whether this server belongs to a super-cluster. */
    public boolean enabled() {
        return port != 0;
    }

    /** Returns a builder initialized with these options. */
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

    /** Builds {@link GatewayOptions}; each method sets the record component of the same name. Not thread-safe. */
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

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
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
