package dev.natsbroker.broker.config;

import java.util.List;

/**
 * Where clients connect.
 *
 * @param host address to bind to
 * @param port TCP port; {@value #RANDOM_PORT} for any free one
 * @param proxyProtocol whether a PROXY protocol header (v1 or v2) may precede a client's bytes
 * @param trustedProxies public NKeys of proxies whose signature vouches for a connection
 */
public record ListenOptions(String host, int port, boolean proxyProtocol, List<String> trustedProxies) {

    /** Binds to all addresses. */
    public static final String DEFAULT_HOST = "0.0.0.0";

    /** The registered port of NATS. */
    public static final int DEFAULT_PORT = 4222;

    /** Asks for any free port; 0 means the same. */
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

    /** Without proxies that vouch for connections. */
    public ListenOptions(String host, int port, boolean proxyProtocol) {
        this(host, port, proxyProtocol, List.of());
    }

    /** Checks the port of a listener that may be off. */
    static void requireOptionalPort(String key, int port) {
        if (port < -1 || port > 65_535) {
            throw new IllegalArgumentException(
                    key + " " + port + " is out of range: use 1 to 65535, 0 for off, or -1 for a free port");
        }
    }

    /** The values that hold when nothing is configured. */
    public static ListenOptions defaults() {
        return builder().build();
    }

    /** A builder that starts with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.host = host;
        builder.port = port;
        builder.proxyProtocol = proxyProtocol;
        builder.trustedProxies = trustedProxies;
        return builder;
    }

    /** Builds {@link ListenOptions}; each method sets the component of its name. Not thread-safe. */
    public static final class Builder {
        private String host = DEFAULT_HOST;
        private int port = DEFAULT_PORT;
        private boolean proxyProtocol;
        private List<String> trustedProxies = List.of();

        private Builder() {}

        public Builder host(String host) {
            this.host = host;
            return this;
        }

        public Builder port(int port) {
            this.port = port;
            return this;
        }

        public Builder proxyProtocol(boolean proxyProtocol) {
            this.proxyProtocol = proxyProtocol;
            return this;
        }

        public Builder trustedProxies(List<String> trustedProxies) {
            this.trustedProxies = trustedProxies;
            return this;
        }

        /** The record; throws {@link IllegalArgumentException} for a value out of range. */
        public ListenOptions build() {
            return new ListenOptions(host, port, proxyProtocol, trustedProxies);
        }
    }
}
