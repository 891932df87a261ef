package dev.natsbroker.spring.topology;

import org.apiguardian.api.API;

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

    /**
     * The resource is created if it is missing, and updated if it does not match. It keeps what another release of the application may need:
     * its subjects, its order, and limits that are higher than the declared ones.
     */
    UPDATE,

    /**
     * Like {@link #UPDATE}, but also removes subjects and an order, and lowers limits, which skips or deletes messages. Meant for one start, when
     * no other release runs or will return.
     *
     * @since 0.6.0
     */
    OVERWRITE;

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public boolean mayCreate() {
        return this == CREATE || mayUpdate();
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public boolean mayUpdate() {
        return this == UPDATE || this == OVERWRITE;
    }
}
