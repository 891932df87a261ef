/** Declarative streams, consumers and buckets, provisioned at application startup. */
@NullMarked
package dev.natsbroker.spring.topology;

import org.jspecify.annotations.NullMarked;
