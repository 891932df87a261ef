/** Benchmarks of the engine package of the same name. They share its name so that nothing has to be made public for them. */
@NullMarked
package dev.natsbroker.broker.protocol;

import org.jspecify.annotations.NullMarked;
