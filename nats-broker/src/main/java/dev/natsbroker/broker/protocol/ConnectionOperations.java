package dev.natsbroker.broker.protocol;

/**
 * The operations that clients and servers have in common. Called on the connection's event loop. All byte ranges point into the read
 * buffer and are valid during the call only.
 */
public interface ConnectionOperations {
    /** The limit for the arguments of one operation, in bytes. */
    int maxControlLine();

    /** The same for CONNECT, which may have a long token. */
    default int maxConnectLine() {
        return maxControlLine();
    }

    /** Whether decoding continues with the next operation; false once the connection is closing or waits for a decision. */
    boolean isDecoding();

    /** CONNECT with its JSON. */
    void onConnect(byte[] bytes, int offset, int length);

    /** PING. */
    void onPing();

    /** PONG. */
    void onPong();

    /** INFO with its JSON. */
    void onInfo(byte[] bytes, int offset, int length);

    /** -ERR. */
    void onError(byte[] bytes, int offset, int length);

    /** A violation that is reported to the peer with an error and closes the connection. */
    void onViolation(ProtocolError error);

    /** A malformed operation that closes the connection without an error; {@code problem} is for the log. */
    void onMalformed(String problem);
}
