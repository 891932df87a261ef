package dev.natsbroker.spring.listener.oracle;

/** What a listener's method does in one call with a message. */
enum Step {
    RETURN,
    THROW,
    THROW_ERROR,
    THROW_TERMINAL,
    /** An exception for which the error handler discards the message. */
    THROW_DISCARDED,
    /** An exception at which the error handler fails too. */
    THROW_UNHANDLED,
    RETRY_LATER,
    /** In a batch, the message is named as failed and the others go on. */
    NAME,
    /** In a batch, the method stops at the message. */
    STOP_BATCH,
    ROLL_BACK,
    /** The same, and the message is named as failed. */
    ROLL_BACK_AND_NAME,
    ACK_AND_ROLL_BACK,
    ACK_AND_COMMIT,
    ACK_AND_THROW,
    NAK,
    TERM,
    /** It answers through the message itself; in a batch, through the handle of the whole batch. */
    NAK_MESSAGE,
    /** A publish whose acknowledgement comes after the call. */
    PUBLISH,
    /** A publish that is refused after the call. */
    PUBLISH_IN_VAIN,
    TIME_OUT,
    /** It returns with the thread's interrupt flag set. */
    INTERRUPT,
    /** It runs until the listener's stop interrupts it. */
    OUTLAST_STOP
}
