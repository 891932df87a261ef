package dev.natsbroker.broker.s2;

/** The input is not valid S2. Has nats-server's message, and no stack trace: this is an expected error, not a fault. */
public final class S2Exception extends RuntimeException {
    private static final long serialVersionUID = 1L;

    S2Exception() {
        super("s2: corrupt input", null, false, false);
    }
}
