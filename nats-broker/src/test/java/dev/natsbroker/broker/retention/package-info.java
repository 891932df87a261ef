/** Tests that what has ended leaves nothing on the heap. */
@NullMarked
package dev.natsbroker.broker.retention;

import org.jspecify.annotations.NullMarked;
