/** The flags of the command line, and their syntax. */
@NullMarked
package dev.natsbroker.broker.config.flags;

import org.jspecify.annotations.NullMarked;
