package dev.natsbroker.broker.jetstream.replica;

/** The files of a replica do not hold what was written: another replica has to provide them. */
public final class DamagedReplicaException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** With what was found. */
    public DamagedReplicaException(String finding) {
        super(finding);
    }
}
