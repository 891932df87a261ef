/** Measures the overhead of the Spring integration over the plain client library. */
@NullMarked
package dev.natsbroker.bench.spring;

import org.jspecify.annotations.NullMarked;
