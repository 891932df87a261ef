/** The work of a client that jnats does not do, or not fast enough. */
@NullMarked
package dev.natsbroker.spring.client;

import org.jspecify.annotations.NullMarked;
