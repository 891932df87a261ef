package dev.natsbroker.broker.config;

/**
 * Whether a leaf node that shares the system account and the domain with its hub extends the hub's JetStream cluster
 * ({@code jetstream.extension_hint}).
 */
public enum ExtensionHint {
    /** Extends the hub if the server belongs to a cluster or has gateways. */
    NONE,
    /** Extends the hub, even if the server is standalone or has no JetStream itself. */
    WILL_EXTEND,
    /** Does not extend the hub, and does not wait for it. */
    NO_EXTEND
}
