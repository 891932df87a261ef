/** Tests of the client package. */
@NullMarked
package dev.natsbroker.spring.client;

import org.jspecify.annotations.NullMarked;
