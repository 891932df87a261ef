package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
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
     * @param tls TLS of the outbound connection to it; null for that of all gateways
     */
    public record Remote(
            String name, List<ServerUrl> urls, @Nullable TlsOptions tls) {
        /** Creates a remote cluster that uses the TLS of all gateways. */
        public Remote(String name, List<ServerUrl> urls) {
            this(name, urls, null);
        }

        /** Copies the list. */
        public Remote {
            urls = List.copyOf(urls);
        }
    }

    /** Validates the ranges and copies the list. */
    public GatewayOptions {
        port = GatewayKeys.PORT.checked(port);
        remotes = List.copyOf(remotes);
    }

    /** Returns the default options. */
    public static GatewayOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Whether this server belongs to a super-cluster. */
    public boolean enabled() {
        return port != 0;
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .name(name)
                .host(host)
                .port(port)
                .advertise(advertise)
                .login(login)
                .timeout(timeout)
                .tls(tls)
                .rejectsUnknown(rejectsUnknown)
                .connectBackoff(connectBackoff)
                .remotes(remotes)
                .writeDeadline(writeDeadline);
    }

    /** Builds {@link GatewayOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder name(@Nullable String name) {
            return with(GatewayKeys.NAME, name);
        }

        public Builder host(String host) {
            return with(GatewayKeys.HOST, host);
        }

        public Builder port(int port) {
            return with(GatewayKeys.PORT, port);
        }

        public Builder advertise(@Nullable String advertise) {
            return with(GatewayKeys.ADVERTISE, advertise);
        }

        public Builder login(@Nullable ServerLogin login) {
            return with(GatewayKeys.USER, login == null ? null : login.user())
                    .with(GatewayKeys.PASSWORD, login == null ? null : login.password());
        }

        public Builder timeout(@Nullable Duration timeout) {
            return with(GatewayKeys.TIMEOUT, timeout);
        }

        public Builder tls(@Nullable TlsOptions tls) {
            return with(GatewayKeys.TLS, tls);
        }

        public Builder rejectsUnknown(boolean rejectsUnknown) {
            return with(GatewayKeys.REJECT_UNKNOWN, rejectsUnknown);
        }

        public Builder connectBackoff(boolean connectBackoff) {
            return with(GatewayKeys.CONNECT_BACKOFF, connectBackoff);
        }

        public Builder remotes(List<Remote> remotes) {
            return with(GatewayKeys.REMOTES, remotes);
        }

        public Builder writeDeadline(@Nullable Duration writeDeadline) {
            return with(GatewayKeys.WRITE_DEADLINE, writeDeadline);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public GatewayOptions build() {
            return new GatewayOptions(
                    get(GatewayKeys.NAME),
                    get(GatewayKeys.HOST),
                    get(GatewayKeys.PORT),
                    get(GatewayKeys.ADVERTISE),
                    ServerLogin.ofOrNull(get(GatewayKeys.USER), get(GatewayKeys.PASSWORD)),
                    get(GatewayKeys.TIMEOUT),
                    get(GatewayKeys.TLS),
                    get(GatewayKeys.REJECT_UNKNOWN),
                    get(GatewayKeys.CONNECT_BACKOFF),
                    get(GatewayKeys.REMOTES),
                    get(GatewayKeys.WRITE_DEADLINE));
        }
    }
}
