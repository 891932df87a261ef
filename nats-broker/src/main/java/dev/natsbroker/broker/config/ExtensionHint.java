package dev.natsbroker.broker.config;

/**
 * Whether a leaf node that shares the system account and the domain with its hub is a part of the hub's JetStream cluster
 * ({@code jetstream.extension_hint}).
 */
public enum ExtensionHint {
    /** It is if it belongs to a cluster or has gateways. */
    NONE,
    /** It is, even if it stands alone or has no JetStream itself. */
    WILL_EXTEND,
    /** It is not, and does not wait for its hub. */
    NO_EXTEND
}
