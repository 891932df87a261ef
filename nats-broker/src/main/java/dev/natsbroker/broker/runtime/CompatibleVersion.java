package dev.natsbroker.broker.runtime;

/** The version of nats-server whose behaviour and protocol this broker has, for packages that may not use the root package. */
public final class CompatibleVersion {
    /** Major, minor and update, with dots between them. */
    public static final String TEXT = "2.15.1";

    private CompatibleVersion() {}
}
