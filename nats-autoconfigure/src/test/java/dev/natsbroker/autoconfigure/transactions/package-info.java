/** Tests of what Spring lets stand around a publish or a listener. */
@NullMarked
package dev.natsbroker.autoconfigure.transactions;

import org.jspecify.annotations.NullMarked;
