package dev.natsbroker.broker.protocol;

/** Receives the server operations that {@link PeerDecoder} decodes. */
public interface PeerOperations extends ConnectionOperations {
    /** The syntax variant of the remote server's lines. */
    PeerGrammar grammar();

    /** Whether a queue group may be announced without its member count, which is then taken to be 1. */
    default boolean acceptsUncountedGroups() {
        return false;
    }

    /** The limit for headers and payload of one message, in bytes. */
    int maxPayload();

    /** Whether only CONNECT is allowed now. */
    boolean connectRequired();

    /** The other server has sent an error instead of its CONNECT. */
    default void onHandshakeAbandoned() {
        onViolation(ProtocolError.AUTHORIZATION_VIOLATION);
    }

    /** Whether INFO is allowed although CONNECT is required, to negotiate compression. */
    default boolean allowsInfoFirst() {
        return false;
    }

    /** RS+ or LS+: remote interest was added or updated. */
    void onInterest(PeerInterest interest);

    /** RS- or LS-: remote interest was removed. */
    void onInterestEnded(PeerInterest interest);

    /** A+ or A-: whether the remote server has any interest in {@code account}. */
    void onAccountInterest(byte[] account, boolean isWanted);

    /** RMSG, HMSG or LMSG; valid during the call. */
    void onMessage(PeerMessage message);

    /** A pack. It is dropped unless the peer may send packs, because its contents would bypass the checks of single messages. */
    default void onPack(PeerMessage pack) {}
}
