/** Server processes under load while they, their disks and their network fail; and checks of what they have promised. */
@NullMarked
package dev.natsbroker.bench.faults;

import org.jspecify.annotations.NullMarked;
