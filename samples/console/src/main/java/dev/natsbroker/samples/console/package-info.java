/** Six servers with the traffic of a shop, to look at in the console. */
@NullMarked
package dev.natsbroker.samples.console;

import org.jspecify.annotations.NullMarked;
