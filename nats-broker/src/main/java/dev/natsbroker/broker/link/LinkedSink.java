package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.LinkSink;

/** A way to another server that shows its link, for senders that pace themselves. */
public interface LinkedSink extends LinkSink {

    /** Where its messages leave. */
    OutboundLink link();
}
