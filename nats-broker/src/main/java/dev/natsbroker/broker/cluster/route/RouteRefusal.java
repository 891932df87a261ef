package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.protocol.CloseReason;

/**
 * Why a route does not come about.
 *
 * @param text for the log, and for the other server if it gets an error
 * @param isTold whether the other server gets the text
 */
record RouteRefusal(String text, CloseReason reason, boolean isTold) {
    static RouteRefusal told(String text, CloseReason reason) {
        return new RouteRefusal(text, reason, true);
    }

    static RouteRefusal silent(String text, CloseReason reason) {
        return new RouteRefusal(text, reason, false);
    }
}
