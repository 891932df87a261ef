package dev.natsbroker.broker.link;

import java.security.cert.X509Certificate;

/** Is notified of what OCSP says against the certificates of those who connect. Called on any thread: must not wait. */
public interface RevocationWatcher {
    /** Nobody. */
    RevocationWatcher NONE = new RevocationWatcher() {};

    /** The responder calls {@code link} revoked or unknown: that is the certificate {@code peer}, or one of its chain. */
    default void linkInvalid(X509Certificate peer, X509Certificate link, String status) {}

    /** A connection was turned away; {@code kind} is {@code Client}, {@code Leafnode} or the like. */
    default void rejected(String kind, X509Certificate peer) {}
}
