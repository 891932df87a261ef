/** Tests of the outbox and the inbox. */
@NullMarked
package dev.natsbroker.spring.outbox;

import org.jspecify.annotations.NullMarked;
