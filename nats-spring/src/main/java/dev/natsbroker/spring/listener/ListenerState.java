package dev.natsbroker.spring.listener;

/**
 * The lifecycle state of a listener container.
 *
 * @since 0.1.0
 */
public enum ListenerState {
    /** Not started, or stopped. */
    STOPPED,
    /** Started, but waiting for the connection or for server responses. */
    STARTING,
    /** Receives messages, unless it is paused. */
    RUNNING,
    /** Accepts no more messages; running handlers are allowed to finish. */
    STOPPING,
    /** Failed to start; the reason is logged. It can be started again. */
    FAILED
}
