/** Compares the names that servers store and send with those of each release. */
@NullMarked
package dev.natsbroker.broker.release.names;

import org.jspecify.annotations.NullMarked;
