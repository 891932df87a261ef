package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link ClientConnection} speaks: NATS or MQTT. Owned by the connection's event loop, except where noted. */
public interface ClientProtocol {

    /** The decoder of the connection's input. Called once. */
    Inbound.Reader reader();

    /** The client's login. */
    Login login();

    /**
     * The connection is registered.
     *
     * @param admitted false if the server is full
     * @param withInfo false while nothing may be sent before a TLS handshake
     */
    void greet(boolean admitted, boolean withInfo);

    /** Sends what {@link #greet} has held back; {@code encrypted} if the client began with the TLS handshake. */
    default void sendHeldInfo(boolean encrypted) {}

    /** Starts the client's timeouts, once it is known whether the connection is encrypted. */
    void begin();

    /** The client's credentials and description. Any thread. */
    ConnectOptions options();

    /** The client id of an MQTT client that has sent its CONNECT, else null. Any thread. */
    default @Nullable String mqttClient() {
        return null;
    }

    /** Whether a CONNECT is still being processed. */
    boolean isConnecting();

    /** Whether further input may be decoded now. */
    boolean isDecoding();

    /** The client is authenticated and bound to its account. */
    void admitted();

    /** The permissions or limits of the user or its account may have changed. */
    void rightsChanged();

    /** The configuration or an account has changed. */
    void settingsChanged();

    /** Sends an {@code -ERR} line that the connection has counted. MQTT has none, and tells the reason when the connection ends. */
    default void sendError(byte[] line) {}

    /** The server's INFO has changed. */
    default void announceInfo() {}

    /** Whether the client can be asked to reconnect to another server. Any thread. */
    boolean canDepart();

    /** Asks the client to reconnect to another server. */
    void announceDeparture();

    /**
     * Has the consumers on other servers stop delivering to the client, which is about to be closed; returns whether it reads any. Its other
     * subscriptions stay until then, because their messages would not wait for it.
     */
    default boolean withdrawFromConsumers() {
        return false;
    }

    /** Adds the messages of the current read to the connection's counters. */
    void countPublished();

    /** The connection closes; what is staged now is still sent, unless the socket has failed. */
    void end(CloseReason reason);

    /** The last measured round-trip time, 0 if there is none. Any thread. */
    long roundTripNanos();

    /** The clock's reading at the client's last operation. Any thread. */
    long lastActivityNanos();

    /** The number of subscriptions. Any thread. */
    int subscriptionCount();

    /** A copy of the subscriptions. Any thread. */
    List<Subscription> subscriptions();
}
