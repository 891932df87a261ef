/** An order service with order by key, dead letters and redrive, a verified sender and a rate limit. */
@NullMarked
package dev.natsbroker.samples.orderservice;

import org.jspecify.annotations.NullMarked;
