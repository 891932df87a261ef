/** Two services that exchange messages through outboxes and inboxes. */
@NullMarked
package dev.natsbroker.samples.outbox;

import org.jspecify.annotations.NullMarked;
