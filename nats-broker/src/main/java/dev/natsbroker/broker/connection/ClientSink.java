package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.message.MessageSink;

/** The receiver of a client's subscription. */
public interface ClientSink extends MessageSink {}
