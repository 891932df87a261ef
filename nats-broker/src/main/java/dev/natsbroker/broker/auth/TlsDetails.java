package dev.natsbroker.broker.auth;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * The TLS details of a connection, as sent to an auth callout.
 *
 * @param version for example {@code TLSv1.3}
 * @param cipherSuite the IANA name
 * @param verifiedChain the peer's certificate and its issuers up to the trusted CA; empty if it presented none. Takes a millisecond.
 */
public record TlsDetails(String version, String cipherSuite, Supplier<List<X509Certificate>> verifiedChain) {}
