package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.util.List;

/**
 * The client listener.
 *
 * @param host address to bind to
 * @param port TCP port; {@value #RANDOM_PORT} for a random free port
 * @param proxyProtocol whether a PROXY protocol header (v1 or v2) may precede a client's bytes
 * @param trustedProxies public NKeys of the proxies that are trusted to sign connections
 */
public record ListenOptions(String host, int port, boolean proxyProtocol, List<String> trustedProxies) {

    /** Binds to all addresses. */
    public static final String DEFAULT_HOST = "0.0.0.0";

    /** The registered port of NATS. */
    public static final int DEFAULT_PORT = 4222;

    /** Selects a random free port, as does 0. */
    public static final int RANDOM_PORT = -1;

    /** Checks the range of the port and copies the list. */
    public ListenOptions {
        if (port == 0) {
            port = RANDOM_PORT;
        }
        if (port < RANDOM_PORT || port > 65_535) {
            throw new IllegalArgumentException(
                    "port " + port + " is out of range: use 1 to 65535, or -1 for a free port");
        }
        trustedProxies = List.copyOf(trustedProxies);
    }

    /** Returns the default options. */
    public static ListenOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .host(host)
                .port(port)
                .proxyProtocol(proxyProtocol)
                .trustedProxies(trustedProxies);
    }

    /** Builds {@link ListenOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder host(String host) {
            return with(ServerKeys.HOST, host);
        }

        public Builder port(int port) {
            return with(ServerKeys.PORT, port);
        }

        public Builder proxyProtocol(boolean proxyProtocol) {
            return with(ServerKeys.PROXY_PROTOCOL, proxyProtocol);
        }

        public Builder trustedProxies(List<String> trustedProxies) {
            return with(AuthorizationKeys.TRUSTED_PROXIES, trustedProxies);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public ListenOptions build() {
            return new ListenOptions(
                    get(ServerKeys.HOST),
                    get(ServerKeys.PORT),
                    get(ServerKeys.PROXY_PROTOCOL),
                    get(AuthorizationKeys.TRUSTED_PROXIES));
        }
    }
}
