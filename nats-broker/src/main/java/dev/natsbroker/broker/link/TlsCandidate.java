package dev.natsbroker.broker.link;

/**
 * A connection for which it is not yet decided whether it uses TLS. A preceding pipeline handler decides, and calls these methods on the
 * connection's event loop.
 */
public interface TlsCandidate {
    /**
     * Registers the connection, and stages INFO unless a TLS handshake is expected first. No timeout is running yet; the caller flushes.
     *
     * @return whether the connection continues; false if the server is full
     */
    boolean openBeforeTls(boolean withInfo);

    /** Stages the INFO that was held back: the peer did not begin with a TLS handshake. The caller flushes. */
    void releaseInfo();

    /** The connection is not encrypted. */
    void stayPlain();

    /** The TLS handshake is complete. */
    void tlsEstablished(TlsInfo info);

    /** Rejects the peer in plain text, because the TLS handshake rate limit is exceeded. */
    void throttled();

    /** The peer has sent plain text instead of a handshake; {@link #tlsFailed} follows. */
    default void answerPlainText() {}

    /**
     * TLS has failed: closes the connection without sending a protocol error.
     *
     * @param problem for the log
     * @param probe whether this looks like a port scan or a health check, which is of no interest to operators
     */
    void tlsFailed(String problem, boolean probe);

    /** See {@link dev.natsbroker.broker.runtime.ServerLog#caught}. Any thread. */
    default void caught(Throwable failure) {}

    /** Sends the staged output. */
    void flush();

    /** The name of this connection kind in events. */
    default String kindName() {
        return "Client";
    }

    /** The watcher that is notified if the OCSP check of its certificates fails. */
    RevocationWatcher revocations();
}
