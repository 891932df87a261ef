package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.LinkSink;

/** A sink for another server that exposes its outbound link, for senders that pace themselves. */
public interface LinkedSink extends LinkSink {

    /** The outbound link that carries its messages. */
    OutboundLink link();
}
