package dev.natsbroker.broker.jetstream.replica;

/** A replica does not know what its files should contain, and needs that information from another replica. */
public final class DamagedReplicaException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception with a description of the damage. */
    public DamagedReplicaException(String finding) {
        super(finding);
    }
}
