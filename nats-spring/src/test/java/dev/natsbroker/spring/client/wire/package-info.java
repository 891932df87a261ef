/** Tests of the client package. */
@NullMarked
package dev.natsbroker.spring.client.wire;

import org.jspecify.annotations.NullMarked;
