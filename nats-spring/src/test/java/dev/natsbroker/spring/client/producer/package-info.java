/** Tests of the client package. */
@NullMarked
package dev.natsbroker.spring.client.producer;

import org.jspecify.annotations.NullMarked;
