package dev.natsbroker.broker.auth;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * The TLS of a connection, as an auth callout is told of it.
 *
 * @param version for example {@code TLSv1.3}
 * @param cipherSuite the IANA name
 * @param verifiedChain the peer's certificate and its issuers up to the trusted authority; empty if it showed none. Takes a millisecond.
 */
public record TlsDetails(String version, String cipherSuite, Supplier<List<X509Certificate>> verifiedChain) {}
