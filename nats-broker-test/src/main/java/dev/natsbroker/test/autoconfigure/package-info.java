/** Test slice for the NATS part of a Spring Boot application. */
@NullMarked
package dev.natsbroker.test.autoconfigure;

import org.jspecify.annotations.NullMarked;
