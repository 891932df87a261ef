/** Clock, timers and the port of the log: what every part needs from the process it runs in. */
@NullMarked
package dev.natsbroker.broker.runtime;

import org.jspecify.annotations.NullMarked;
