/** Tests of the client package. */
@NullMarked
package dev.natsbroker.spring.client.pull;

import org.jspecify.annotations.NullMarked;
