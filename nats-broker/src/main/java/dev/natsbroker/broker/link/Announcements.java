package dev.natsbroker.broker.link;

/** Protocol lines that a peer must receive before any message published later, for example the interest in the reply subject of a request. */
@FunctionalInterface
public interface Announcements {
    /** Takes the lines announced since the last call. Called on the link's event loop before anything else is sent. */
    Staging take();
}
