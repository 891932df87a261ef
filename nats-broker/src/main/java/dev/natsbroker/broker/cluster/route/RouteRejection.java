package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.protocol.CloseReason;

/**
 * The reason why a route is rejected.
 *
 * @param text the message for the log, and for the remote server if an error is sent
 * @param audience where the message is reported
 */
record RouteRejection(String text, CloseReason reason, Audience audience) {
    /** Where a rejection is reported. */
    enum Audience {
        /** The rejection is part of normal operation. */
        DEBUG_LOG,
        /** An operator must fix it, but the protocol has no error for it. */
        LOG,
        LOG_AND_PEER
    }

    static RouteRejection told(String text, CloseReason reason) {
        return new RouteRejection(text, reason, Audience.LOG_AND_PEER);
    }

    static RouteRejection logged(String text, CloseReason reason) {
        return new RouteRejection(text, reason, Audience.LOG);
    }

    static RouteRejection silent(String text, CloseReason reason) {
        return new RouteRejection(text, reason, Audience.DEBUG_LOG);
    }

    /** Closes {@code connection}; on its event loop. */
    void end(PeerConnection connection) {
        switch (audience) {
            case DEBUG_LOG -> connection.debug(text);
            case LOG -> connection.closeFor(reason, text);
            case LOG_AND_PEER -> connection.fail(text, reason);
        }
        connection.close(reason);
    }
}
