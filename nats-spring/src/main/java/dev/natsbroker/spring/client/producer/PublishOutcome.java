package dev.natsbroker.spring.client.producer;

import io.nats.client.api.PublishAck;

/** What became of a publish to a stream, or of one attempt at it. */
public sealed interface PublishOutcome permits PublishOutcome.Stored, PublishOutcome.Staged, PublishFailure {
    /** A stream has the message. */
    record Stored(PublishAck ack) implements PublishOutcome {}

    /** A stream keeps the message until its atomic batch is committed. */
    record Staged() implements PublishOutcome {}
}
