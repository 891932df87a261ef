/** The form of long operations, without a broker. */
@NullMarked
package dev.natsbroker.broker.operation;

import org.jspecify.annotations.NullMarked;
