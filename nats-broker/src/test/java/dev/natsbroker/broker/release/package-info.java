/** Programs that were written for released versions, and stores that these have written. */
@NullMarked
package dev.natsbroker.broker.release;

import org.jspecify.annotations.NullMarked;
