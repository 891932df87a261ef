/** A Flink job that reads a partitioned stream, and stores each result once. */
@NullMarked
package dev.natsbroker.samples.flink;

import org.jspecify.annotations.NullMarked;
