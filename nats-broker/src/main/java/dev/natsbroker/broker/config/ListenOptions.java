package dev.natsbroker.broker.config;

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

    /** Creates options without trusted proxies. */
    public ListenOptions(String host, int port, boolean proxyProtocol) {
        this(host, port, proxyProtocol, List.of());
    }

    /** Validates the port of a listener that can be disabled. */
    static void requireOptionalPort(String key, int port) {
        if (port < -1 || port > 65_535) {
            throw new IllegalArgumentException(
                    key + " " + port + " is out of range: use 1 to 65535, 0 for off, or -1 for a free port");
        }
    }

    /** Returns the default options. */
    public static ListenOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.host = host;
        builder.port = port;
        builder.proxyProtocol = proxyProtocol;
        builder.trustedProxies = trustedProxies;
        return builder;
    }

    /** Builds {@link ListenOptions}; each method sets the record component of the same name. Not thread-safe. */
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

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public ListenOptions build() {
            return new ListenOptions(host, port, proxyProtocol, trustedProxies);
        }
    }
}
