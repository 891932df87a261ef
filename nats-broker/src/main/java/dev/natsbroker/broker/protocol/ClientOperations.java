package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.message.Message;

/** Receives the client operations that {@link ClientDecoder} decodes. */
public interface ClientOperations extends ConnectionOperations {
    /** The limit for headers and payload of one message, in bytes. */
    int maxPayload();

    /** Whether the client is not admitted yet, so that only CONNECT is decoded. */
    boolean connectRequired();

    /** An operation arrived before CONNECT. It is decoded once the client is admitted without credentials; otherwise decoding must stop. */
    void onMissingConnect();

    /** Whether the client may send headers. */
    boolean headersSupported();

    /** PUB or HPUB. */
    void onPublish(Message message);

    /** SUB; {@code arguments} holds two or three ranges. */
    void onSubscribe(Arguments arguments);

    /** UNSUB; {@code arguments} holds one or two ranges. */
    void onUnsubscribe(Arguments arguments);
}
