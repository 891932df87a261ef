package dev.natsbroker.spring.topology;

/**
 * The provisioning mode for a stream or consumer.
 *
 * @since 0.1.0
 */
public enum Provision {
    /** No provisioning: existing resources are used as they are. */
    NONE,

    /** The resource must exist and match its declaration. */
    VALIDATE,

    /** The resource is created if it is missing. */
    CREATE,

    /** The resource is created if it is missing, and updated if it does not match. */
    UPDATE
}
