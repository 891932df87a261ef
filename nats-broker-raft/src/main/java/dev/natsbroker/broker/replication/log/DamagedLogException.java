package dev.natsbroker.broker.replication.log;

import java.io.IOException;

/** Thrown when a replica's files have lost synced data, so that it can no longer honor its votes and acknowledgements. */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param finding what is wrong, and where
     */
    public DamagedLogException(String finding) {
        super(finding);
    }
}
