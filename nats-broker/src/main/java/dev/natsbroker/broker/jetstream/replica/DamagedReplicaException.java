package dev.natsbroker.broker.jetstream.replica;

/** A replica does not know what its files should hold: another replica has to tell it. */
public final class DamagedReplicaException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** With what was found. */
    public DamagedReplicaException(String finding) {
        super(finding);
    }
}
