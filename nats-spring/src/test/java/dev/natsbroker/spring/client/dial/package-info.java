/** Tests of the client package. */
@NullMarked
package dev.natsbroker.spring.client.dial;

import org.jspecify.annotations.NullMarked;
