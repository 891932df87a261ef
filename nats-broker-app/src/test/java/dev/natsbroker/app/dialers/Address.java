package dev.natsbroker.app.dialers;

import java.util.Locale;

/** A way to write a server's address in a URL. */
enum Address {
    NAME("nats.test", "127.0.0.1", ""),
    UNDERSCORE("nats_1", "127.0.0.1", ""),
    LEADING_DIGIT("hub.1ns", "127.0.0.1", ""),
    UPPER_CASE("NATS.Test", "127.0.0.1", ""),
    FINAL_DOT("nats.test.", "127.0.0.1", ""),
    IPV6_LITERAL("[::1]", "::1", ""),
    DEAD_IPV4("dual.test", "::1", ""),
    DEAD_IPV6("dual.test", "127.0.0.1", ""),
    DEFAULT_PORT("nats.test", "127.0.0.1", ""),
    PATH("nats.test", "127.0.0.1", "/nats"),
    PATH_WITH_SLASH("nats.test", "127.0.0.1", "/nats/");

    /** Unlike DNS, a hosts file needs an entry for the name with a final dot. */
    static final String HOSTS_FILE = """
            127.0.0.1 localhost nats.test nats.test. nats_1 hub.1ns dual.test
            ::1 dual.test
            """;

    static final String CERTIFIED = "DNS:nats.test,DNS:nats_1,DNS:hub.1ns,DNS:dual.test,IP:::1";

    final String host;
    /** The only IP address at which the server listens. */
    final String listening;

    final String path;

    Address(String host, String listening, String path) {
        this.host = host;
        this.listening = listening;
        this.path = path;
    }

    String url(String scheme, String login, int port) {
        return scheme + "://" + login + host + (this == DEFAULT_PORT ? "" : ":" + port) + path;
    }

    /** The SNI; empty for an IP address, and for an underscore, with which the JDK's servers would refuse the handshake. */
    String serverName() {
        return this == IPV6_LITERAL || this == UNDERSCORE
                ? ""
                : host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }
}
