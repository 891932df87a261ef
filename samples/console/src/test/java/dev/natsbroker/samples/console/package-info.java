/** Tests of the sample. */
@NullMarked
package dev.natsbroker.samples.console;

import org.jspecify.annotations.NullMarked;
