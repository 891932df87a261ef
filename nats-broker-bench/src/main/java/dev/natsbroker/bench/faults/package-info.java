/** Fault injection: runs servers under load while processes, disks and the network fail, and checks their guarantees. */
@NullMarked
package dev.natsbroker.bench.faults;

import org.jspecify.annotations.NullMarked;
