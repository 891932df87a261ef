package dev.natsbroker.broker.replication.log;

import java.io.IOException;

/** A replica's files do not hold what was synced, so that it cannot keep its promises. */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param finding what is wrong, and where */
    public DamagedLogException(String finding) {
        super(finding);
    }
}
