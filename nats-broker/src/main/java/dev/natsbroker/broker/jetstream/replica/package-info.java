/** One server's replica of a group: it follows the log or leads, writes checkpoints, and repairs itself from the others. */
@NullMarked
package dev.natsbroker.broker.jetstream.replica;

import org.jspecify.annotations.NullMarked;
