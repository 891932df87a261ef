/** The service that takes orders. */
@NullMarked
package dev.natsbroker.samples.outbox.shop;

import org.jspecify.annotations.NullMarked;
