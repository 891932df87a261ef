/** Tests of the sample. */
@NullMarked
package dev.natsbroker.samples.outbox;

import org.jspecify.annotations.NullMarked;
