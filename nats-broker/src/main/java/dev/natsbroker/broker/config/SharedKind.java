package dev.natsbroker.broker.config;

/** The kind of an export or import. */
public enum SharedKind {
    /** Messages that other accounts may subscribe to. */
    STREAM,
    /** Requests that other accounts may send. */
    SERVICE
}
