/** Copies a stream from one store to another, in pages, so that it can continue on other servers. */
@NullMarked
package dev.natsbroker.broker.jetstream.move;

import org.jspecify.annotations.NullMarked;
