/** Tests of the sample. */
@NullMarked
package dev.natsbroker.samples.devices;

import org.jspecify.annotations.NullMarked;
