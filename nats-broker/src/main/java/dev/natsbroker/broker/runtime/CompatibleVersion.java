package dev.natsbroker.broker.runtime;

/** The nats-server version whose behavior and protocol this broker implements, for packages that must not depend on the root package. */
public final class CompatibleVersion {
    /** The version as major.minor.patch. */
    public static final String TEXT = "2.15.4";

    private CompatibleVersion() {}
}
