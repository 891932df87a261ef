package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.jwt.TokenAuthenticator;
import dev.natsbroker.broker.monitoring.LoadedCredentials;
import dev.natsbroker.broker.transport.TlsSetup;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validated options, with the keys, certificates and JWTs that they refer to loaded.
 *
 * @param options with the accounts of operator mode, if that is on
 * @param admission authenticates the connections of every port
 * @param operator knows the accounts of operator mode; null outside of it
 * @param tls the TLS of the client port; null for plaintext
 * @param webSocketTls the same for the WebSocket port
 * @param partsTls the same for the enabled {@linkplain Part parts} that have TLS, by their names
 * @param credentials the certificates and credentials of all ports and links, for monitoring
 */
public record ServerConfiguration(
        BrokerOptions options,
        ConnectionAdmission admission,
        @Nullable TokenAuthenticator operator,
        @Nullable TlsSetup tls,
        @Nullable TlsSetup webSocketTls,
        Map<String, TlsSetup> partsTls,
        LoadedCredentials credentials) {}
