package dev.natsbroker.app.dialers;

/** Whether the user asks for TLS, and which certificate the server has. */
enum Tls {
    OFF,
    RIGHT,
    OTHER_HOST,
    EXPIRED,
    UNKNOWN_AUTHORITY,
    /** The server offers no TLS, though the user asks for it. */
    NOT_OFFERED,
    /** The certificate is for another host, and the user has turned the check off. */
    CHECK_OFF;

    boolean isAccepted() {
        return this == OFF || this == RIGHT || this == CHECK_OFF;
    }

    boolean isOffered() {
        return this != OFF && this != NOT_OFFERED;
    }
}
