package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/**
 * The details of an authenticating client, for authenticators that consider more than its credentials.
 *
 * @param id the connection ID
 * @param address the client's remote address
 * @param name the name in its CONNECT
 * @param language the language of its library
 * @param version the version of its library
 * @param protocol the protocol version in its CONNECT
 * @param tls the negotiated TLS parameters; null without TLS
 * @param mqttClient its MQTT client identifier; null for other protocols
 * @param console whether it has connected to the port of the console
 */
public record ClientDetails(
        long id,
        String address,
        @Nullable String name,
        @Nullable String language,
        @Nullable String version,
        int protocol,
        @Nullable TlsDetails tls,
        @Nullable String mqttClient,
        boolean console) {
    /** The placeholder where no details are known or needed. */
    public static final ClientDetails UNKNOWN = new ClientDetails(0, "", null, null, null, 0, null);

    /** Describes a peer that does not use MQTT. */
    public ClientDetails(
            long id,
            String address,
            @Nullable String name,
            @Nullable String language,
            @Nullable String version,
            int protocol,
            @Nullable TlsDetails tls) {
        this(id, address, name, language, version, protocol, tls, null, false);
    }

    /** Returns a copy with the given MQTT client identifier. */
    public ClientDetails withMqttClient(@Nullable String clientId) {
        return new ClientDetails(id, address, name, language, version, protocol, tls, clientId, console);
    }

    /** Returns a copy that says whether the client has connected to the port of the console. */
    public ClientDetails withConsole(boolean atConsole) {
        return new ClientDetails(id, address, name, language, version, protocol, tls, mqttClient, atConsole);
    }
}
