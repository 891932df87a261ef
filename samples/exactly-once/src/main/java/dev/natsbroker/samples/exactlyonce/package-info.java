/** Exactly-once publishing and processing: no loss and no duplicates. */
@NullMarked
package dev.natsbroker.samples.exactlyonce;

import org.jspecify.annotations.NullMarked;
