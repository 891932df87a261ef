package dev.natsbroker.app.dialers;

/** What a dialer speaks, with the schemes and the default ports of its URLs. A default port of 0 means that the URL needs one. */
enum Protocol {
    CLIENT("nats", 4222, "tls", 4222),
    LEAF("nats", 7422, "tls", 7422),
    /** Routes and gateways, whose TLS begins before any INFO. */
    PEER("nats", 0, "nats", 0),
    WEBSOCKET("ws", 80, "wss", 443),
    HTTP("http", 80, "https", 443),
    /** The connection to a proxy itself, which has no TLS. */
    PROXY("http", 0, "", 0),
    SYSLOG("tcp", 0, "", 0);

    private final String scheme;
    private final int port;
    private final String tlsScheme;
    private final int tlsPort;

    Protocol(String scheme, int port, String tlsScheme, int tlsPort) {
        this.scheme = scheme;
        this.port = port;
        this.tlsScheme = tlsScheme;
        this.tlsPort = tlsPort;
    }

    /** Empty if there is none. */
    String scheme(Tls tls) {
        return tls == Tls.OFF ? scheme : tlsScheme;
    }

    int defaultPort(Tls tls) {
        return tls == Tls.OFF ? port : tlsPort;
    }

    boolean hasLoginInUrl() {
        return this != HTTP && this != PROXY && this != SYSLOG;
    }
}
