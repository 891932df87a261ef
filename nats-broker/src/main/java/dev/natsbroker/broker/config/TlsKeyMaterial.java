package dev.natsbroker.broker.config;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Key and trust material supplied programmatically instead of by files, for instance from a Spring SSL bundle.
 *
 * @param keys an initialized key manager factory for the server's key
 * @param trust an initialized trust manager factory for client certificates; null for the system's trust store
 */
public record TlsKeyMaterial(
        KeyManagerFactory keys, @Nullable TrustManagerFactory trust) {}
