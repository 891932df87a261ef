package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.OmitEmpty;

/**
 * A JetStream API error.
 *
 * @param code the HTTP-like status
 * @param errCode the code by which clients identify the error
 * @param description the error message
 */
public record ApiError(
        int code, @OmitEmpty int errCode, @OmitEmpty String description) {

    /** Whether this is an instance of the given catalog entry. */
    public boolean is(JetStreamError error) {
        return errCode == error.errCode();
    }

    public JetStreamException toException() {
        return new JetStreamException(this);
    }

    /** The error as nats-server formats it within other messages and in logs. */
    @Override
    public String toString() {
        return description + " (" + errCode + ')';
    }
}
