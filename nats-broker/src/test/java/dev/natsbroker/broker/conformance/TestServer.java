package dev.natsbroker.broker.conformance;

import java.time.Duration;

/**
 * The server that the conformance tests talk to: our broker inside this JVM, or, to prove the tests themselves, a real
 * nats-server if the system property {@value #REFERENCE} is true.
 */
interface TestServer extends AutoCloseable {
    String REFERENCE = "conformance.reference";

    /** Starts a server with these lines of nats.conf, on a free port of the loopback interface. */
    static TestServer start(String... conf) {
        String text = String.join("\n", conf) + "\n";
        return isReference() ? ReferenceServer.start(text) : EmbeddedServer.start(text);
    }

    /** Whether a real nats-server is asked. */
    static boolean isReference() {
        return Boolean.getBoolean(REFERENCE);
    }

    /** The port for clients. */
    int port();

    /** The port for WebSocket clients, which the configuration must open. */
    int webSocketPort();

    /** The port for MQTT, if the configuration has one. */
    int mqttPort();

    /** The port for other servers of the cluster, which the configuration must open. */
    int clusterPort();

    /** The port for leaf nodes, which the configuration must open. */
    int leafNodePort();

    /** The port for servers of other clusters, which the configuration must open. */
    int gatewayPort();

    /**
     * Lets time pass: our broker's clock is moved. With a nats-server nothing happens here; the reads that follow wait for
     * the real time to pass.
     */
    void advance(Duration step);

    /** Whether {@link #advance} moves time, so that also the absence of something can be tested. */
    boolean hasManualClock();

    /** Why the connection with this {@code client_id} was closed, as monitoring names it; waits until it is. */
    String closeReason(long clientId);

    /** How many clients were cut off because they were too slow. */
    long slowConsumers();

    /** Takes over another configuration; returns when open connections have been told. */
    void reload(String conf);

    /** Begins lame duck mode. */
    void enterLameDuckMode();

    /** Waits for the end of the server, at most {@code patience}; returns whether it has ended. */
    boolean awaitStopped(Duration timeout);

    /** A quiet client, with further fields of CONNECT. */
    default RawClient connect(String... fields) {
        return RawClient.connect(port(), fields);
    }

    /** A client that has read INFO and sent nothing. */
    default RawClient open() {
        return RawClient.open(port());
    }

    @Override
    void close();
}
