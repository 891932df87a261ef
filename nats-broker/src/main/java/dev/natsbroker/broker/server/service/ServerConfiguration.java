package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.jwt.TokenAuthenticator;
import dev.natsbroker.broker.transport.TlsSetup;
import org.jspecify.annotations.Nullable;

/**
 * Validated options, with the keys, certificates and JWTs that they refer to loaded.
 *
 * @param options with the accounts of operator mode, if that is on
 * @param admission authenticates the connections of every port
 * @param operator knows the accounts of operator mode; null outside of it
 * @param tls the TLS of the client port; null for plaintext
 * @param webSocketTls the same for the WebSocket port
 * @param mqttTls the same for the MQTT port
 * @param consoleTls the same for the port of the console
 */
public record ServerConfiguration(
        BrokerOptions options,
        ConnectionAdmission admission,
        @Nullable TokenAuthenticator operator,
        @Nullable TlsSetup tls,
        @Nullable TlsSetup webSocketTls,
        @Nullable TlsSetup mqttTls,
        @Nullable TlsSetup consoleTls) {}
