package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.conformance.RawClient;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** What load balancers and port scanners do to a port on this machine. */
final class PortChecks {

    /** More than a finding of refusals needs. */
    private static final int ROUNDS = 11;

    private static final List<String> GREETINGS = List.of(
            "",
            "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n",
            "OPTIONS / HTTP/1.0\r\n\r\n",
            "CONNECT localhost:1 HTTP/1.0\r\n\r\n",
            "SSH-2.0-scanner\r\n",
            "PING\r\n",
            "\r\n\r\n",
            "\u0016\u0003\u0001\u0002\u0000\u0001");

    private PortChecks() {}

    static void check(int port) {
        for (int round = 0; round < ROUNDS; round++) {
            RawClient.dial(port).reset();
            GREETINGS.forEach(greeting -> greet(port, greeting));
        }
    }

    private static void greet(int port, String greeting) {
        try (RawClient probe = RawClient.dial(port)) {
            probe.trySend(greeting.getBytes(StandardCharsets.US_ASCII));
        }
    }
}
