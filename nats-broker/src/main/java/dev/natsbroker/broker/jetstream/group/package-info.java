/** The streams of one group as the state of a replicated log: many streams, with their consumers, share its blocks. */
@NullMarked
package dev.natsbroker.broker.jetstream.group;

import org.jspecify.annotations.NullMarked;
