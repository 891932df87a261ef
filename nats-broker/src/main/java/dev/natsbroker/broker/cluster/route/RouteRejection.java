package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.ServerLog;

/**
 * Why a route does not come about.
 *
 * @param text for the log, and for the other server if it gets an error
 * @param audience who gets the text
 */
record RouteRejection(String text, CloseReason reason, Audience audience) {
    /** Who learns of a refusal. */
    enum Audience {
        /** It is part of normal operation. */
        DEBUG_LOG,
        /** An operator has to mend it, but the protocol has no error for it. */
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

    /** Ends {@code connection}; on its event loop. */
    void end(PeerConnection connection, ServerLog log) {
        switch (audience) {
            case DEBUG_LOG -> connection.debug(text);
            case LOG -> log.error(connection.label() + text);
            case LOG_AND_PEER -> connection.fail(text, reason);
        }
        connection.close(reason);
    }
}
