/** The service that writes invoices. */
@NullMarked
package dev.natsbroker.samples.outbox.billing;

import org.jspecify.annotations.NullMarked;
