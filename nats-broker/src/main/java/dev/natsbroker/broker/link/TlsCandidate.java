package dev.natsbroker.broker.link;

/**
 * A connection for which it is not settled yet whether it is encrypted. What stands before it in the pipeline settles that, and calls these
 * methods on the connection's event loop.
 */
public interface TlsCandidate {
    /**
     * Registers the connection, and makes INFO ready unless a TLS handshake is expected first. No time-out runs yet; the caller flushes.
     *
     * @return whether the connection goes on; if not, the server is full
     */
    boolean openBeforeTls(boolean withInfo);

    /** Makes the INFO ready that was held back: the peer did not begin with a TLS handshake. The caller flushes. */
    void releaseInfo();

    /** The connection is not encrypted. */
    void stayPlain();

    /** The TLS handshake is over. */
    void tlsEstablished(TlsInfo info);

    /** Too many TLS handshakes at this time: turns the peer away, in plain text. */
    void throttled();

    /**
     * There will be no TLS: ends the connection without a word in the protocol.
     *
     * @param problem for the log
     * @param probe whether this looks like a port scan or a health check, which is no news for an operator
     */
    void tlsFailed(String problem, boolean probe);

    /** Sends what was made ready. */
    void flush();

    /** What events call a connection of this kind. */
    default String kindName() {
        return "Client";
    }

    /** Who is notified of what speaks against its certificates. */
    RevocationWatcher revocations();
}
