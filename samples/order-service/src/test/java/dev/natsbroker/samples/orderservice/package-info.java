/** Tests of the sample. */
@NullMarked
package dev.natsbroker.samples.orderservice;

import org.jspecify.annotations.NullMarked;
