/** An MQTT sensor, a stream of its readings, and a command back. */
@NullMarked
package dev.natsbroker.samples.devices;

import org.jspecify.annotations.NullMarked;
