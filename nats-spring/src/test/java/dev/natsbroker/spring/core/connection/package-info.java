/** Tests of the client package. */
@NullMarked
package dev.natsbroker.spring.core.connection;

import org.jspecify.annotations.NullMarked;
