package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import org.jspecify.annotations.Nullable;

/** The connection of a session. Called on its event loop. */
public interface SessionClient {

    /** Its user; null if it has none. */
    @Nullable
    SessionUser user();

    /** Sends a PUBLISH; returns false if the client cannot receive it. */
    boolean send(OutboundPublish publish);

    /** Sends a PUBREL. */
    void sendRelease(int packetId, ReasonCode reason);

    /** Whether the socket keeps up. */
    boolean hasSpace();

    /** Whether the user's permissions allow this message. */
    boolean mayReceive(String subject, @Nullable String group);

    /** Holds back the messages that are not stored, while older ones are sent; or releases them. */
    void holdMessages(boolean isHeld);

    /** Another connection has the client id; this one must close. */
    void takenOver();

    /** The session could not be stored; the connection must close. */
    void failed(Throwable failure);
}
