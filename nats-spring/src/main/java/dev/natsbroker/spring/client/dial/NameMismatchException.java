package dev.natsbroker.spring.client.dial;

import javax.net.ssl.SSLPeerUnverifiedException;

/** A server's certificate is trusted, but was issued for another host. */
public final class NameMismatchException extends SSLPeerUnverifiedException {
    private static final long serialVersionUID = 1L;

    NameMismatchException(String message) {
        super(message);
    }
}
